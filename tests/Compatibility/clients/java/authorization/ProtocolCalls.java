import java.io.*;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.*;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;

/** Sends an empty request of each API to a controller listener. The admin client cannot do this: it has no calls for the
 * APIs that nodes use, and stops when DescribeCluster is denied. The outcome says only whether a request was denied. */
final class ProtocolCalls implements AutoCloseable {
    // The first three precede authentication. The last is listed in docs/reference/compatibility.md.
    private static final Set<ApiKeys> SKIPPED =
        EnumSet.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE, ApiKeys.DESCRIBE_DELEGATION_TOKEN);

    // None of them has ClusterAction, with which an empty request of the quorum's own APIs could disturb the quorum.
    private static final Set<String> USERS =
        Set.of("no_acls", "owner", "cluster_describe", "cluster_alter", "cluster_describe_configs", "cluster_alter_configs");

    private final Socket socket;

    private ProtocolCalls(String address, String user) throws IOException {
        String[] hostAndPort = address.split(":");
        socket = new Socket(hostAndPort[0], Integer.parseInt(hostAndPort[1]));
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        send(ApiKeys.SASL_HANDSHAKE, (short) 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
        byte[] credentials = ("\0" + user + "\0secret").getBytes(StandardCharsets.UTF_8);
        send(ApiKeys.SASL_AUTHENTICATE, (short) 1, new SaslAuthenticateRequestData().setAuthBytes(credentials));
    }

    static void run(Session s, String controller) {
        if (!USERS.contains(s.user))
            return;
        for (ApiKeys api : ApiKeys.controllerApis())
            if (!SKIPPED.contains(api))
                s.run("controller API " + api, () -> outcome(controller, s.user, api));
    }

    private static String outcome(String address, String user, ApiKeys api) throws IOException {
        try (ProtocolCalls connection = new ProtocolCalls(address, user)) {
            ApiVersionsResponse versions = (ApiVersionsResponse) connection.send(ApiKeys.API_VERSIONS, (short) 0, new ApiVersionsRequestData());
            if (versions.apiVersion(api.id) == null)
                return "unsupported";
            short version = (short) Math.min(versions.apiVersion(api.id).maxVersion(), api.latestVersion(false));
            AbstractResponse response = connection.send(api, version, emptyRequest(api));
            boolean isDenied = response.errorCounts().keySet().stream().anyMatch(error -> error.exception() instanceof AuthorizationException);
            return isDenied ? "denied" : "not denied";
        }
    }

    private static ApiMessage emptyRequest(ApiKeys api) {
        // The default filter of DescribeAcls is invalid.
        return api == ApiKeys.DESCRIBE_ACLS ? new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data() : api.messageType.newRequest();
    }

    private AbstractResponse send(ApiKeys api, short version, ApiMessage body) throws IOException {
        RequestHeader header = new RequestHeader(api, version, "matrix", 1);
        ByteBuffer request = RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
        socket.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES + request.remaining()).putInt(request.remaining()).put(request).array());
        DataInputStream input = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
