import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;

/**
 * Registers on Apache Ratis. Arguments: name, directory, HTTP port, and name=address of all servers. The variable BUG puts in a
 * model-written mistake: stale-read or early-ack.
 */
public final class Registers extends BaseStateMachine {
    private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));
    private static final String BUG = System.getenv().getOrDefault("BUG", "");
    private static final String REFUSED = "another value";

    /** The status is 200 if the command took effect, 409 if it certainly did not, and otherwise 500. */
    private record Answer(int status, String text) {}

    private final Map<String, String> values = new ConcurrentHashMap<>();
    private final ClientId client = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        var entry = transaction.getLogEntry();
        String result = execute(entry.getStateMachineLogEntry().getLogData().toStringUtf8());
        updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
        return CompletableFuture.completedFuture(Message.valueOf(result));
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.valueOf(execute(request.getContent().toStringUtf8())));
    }

    private String execute(String command) {
        String[] words = command.split(" ");
        if (words.length == 2) {
            return values.getOrDefault(words[1], "");
        } else if (words.length == 3 || (words.length == 4 && words[2].equals(values.get(words[1])))) {
            values.put(words[1], words[words.length - 1]);
            return "";
        }
        return REFUSED;
    }

    private Answer answer(RaftServer server, String command) throws Exception {
        if (!server.getDivision(GROUP).getInfo().isLeaderReady()) {
            return new Answer(409, "not the leader");
        } else if (command.equals("leader")) {
            return new Answer(200, "");
        } else if (BUG.equals("stale-read") && command.startsWith("read")) {
            return new Answer(200, execute(command)); // without asking whether this server still leads
        }
        // With ReadIndex, a leader that was cut off has answered stale reads. So reads go through the log, unless READS=index.
        boolean skipsLog = command.startsWith("read") && "index".equals(System.getenv("READS"));
        var submitted = server.submitClientRequestAsync(RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(server.getId())
                .setGroupId(GROUP)
                .setCallId(calls.incrementAndGet())
                .setMessage(Message.valueOf(command))
                .setType(skipsLog ? RaftClientRequest.readRequestType() : RaftClientRequest.writeRequestType())
                .build());
        if (BUG.equals("early-ack") && command.startsWith("write")) {
            return new Answer(200, ""); // without waiting for the commit
        }
        RaftClientReply reply = submitted.get(5, TimeUnit.SECONDS);
        if (!reply.isSuccess()) {
            // Even "not the leader" is no promise here: the next leader may commit the entry.
            return new Answer(500, String.valueOf(reply.getException()));
        }
        String result = reply.getMessage().getContent().toStringUtf8();
        return new Answer(result.equals(REFUSED) ? 409 : 200, result);
    }

    private RaftServer start(String name, File directory, String addresses) throws IOException {
        List<RaftPeer> peers = Stream.of(addresses.split(","))
                .map(peer -> peer.split("="))
                .map(peer -> RaftPeer.newBuilder().setId(peer[0]).setAddress(peer[1]).build())
                .toList();
        var group = RaftGroup.valueOf(GROUP, peers);
        String own = group.getPeer(RaftPeerId.valueOf(name)).getAddress();
        var properties = new RaftProperties();
        GrpcConfigKeys.Server.setPort(properties, Integer.parseInt(own.substring(own.indexOf(':') + 1)));
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(500, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(1000, TimeUnit.MILLISECONDS));
        var server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(name))
                .setGroup(group)
                .setStateMachine(this)
                .setProperties(properties)
                .setOption(RaftStorage.StartupOption.RECOVER)
                .build();
        server.start();
        return server;
    }

    public static void main(String[] arguments) throws IOException {
        var registers = new Registers();
        RaftServer server = registers.start(arguments[0], new File(arguments[1]), arguments[3]);
        System.setProperty("sun.net.httpserver.nodelay", "true");
        var http = HttpServer.create(new InetSocketAddress(Integer.parseInt(arguments[2])), 0);
        http.setExecutor(Executors.newCachedThreadPool());
        http.createContext("/", exchange -> {
            Answer answer;
            try {
                answer = registers.answer(server, new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            } catch (Exception unknown) {
                answer = new Answer(500, unknown.toString());
            }
            try (exchange) {
                exchange.sendResponseHeaders(answer.status(), 0);
                exchange.getResponseBody().write(answer.text().getBytes(UTF_8));
            }
        });
        http.start();
        System.out.println("serving");
    }
}
