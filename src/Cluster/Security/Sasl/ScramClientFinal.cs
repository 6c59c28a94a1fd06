namespace Platform.Cluster.Security.Sasl;

/// <summary>The client's last token: <c>c=HEADER,r=NONCES[,more],p=PROOF</c>. All before the proof is signed, as it
/// was received.</summary>
internal sealed record ScramClientFinal(string Signed, string Header, string Nonce, byte[] Proof)
{
    public static ScramClientFinal Parse(string text)
    {
        var parts = text.Split(',');
        if (parts is not [var header, var nonce, .., var proof] || parts.Length < 3)
            throw new SaslRefusal("the final SCRAM message must have the format c=HEADER,r=NONCES,p=PROOF");
        var signed = text[..^(proof.Length + 1)];
        return new(signed, SaslText.Read(ScramValue.BytesOf(header, 'c')), ScramValue.Of(nonce, 'r'), ScramValue.BytesOf(proof, 'p'));
    }
}
