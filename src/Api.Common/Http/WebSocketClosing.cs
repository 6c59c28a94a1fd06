using System.Net.WebSockets;

namespace Platform.Api.Http;

internal static class WebSocketClosing
{
    // Nothing is expected from the client but that it closes.
    public static async Task WhenClosedAsync(this WebSocket socket, CancellationTokenSource left)
    {
        var buffer = new byte[1024];
        try
        {
            while ((await socket.ReceiveAsync(buffer, left.Token)).MessageType != WebSocketMessageType.Close)
                continue;
            await socket.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, CancellationToken.None);
        }
        catch (Exception error) when (error is OperationCanceledException or WebSocketException)
        {
            // It is gone without a word.
            return;
        }
        finally
        {
            await left.CancelAsync();
        }
    }
}
