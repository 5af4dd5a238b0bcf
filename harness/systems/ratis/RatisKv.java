import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.*;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.NetUtils;

/**
 * A key-value store on Apache Ratis, served over HTTP. It sends no request twice.
 * Arguments: ID=HOST:PORT HTTP-PORT DATA ID=HOST:PORT,... [join]. Each -Draft.* property goes to Ratis.
 */
public final class RatisKv {
  private record Response(int status, String body) {}

  private static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(1, 1));
  private static final long TIMEOUT_MS = 5000;
  private final ClientId client = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final KvMachine machine = new KvMachine();
  private final RaftServer server;

  public static void main(String[] arguments) {
    try {
      new RatisKv(peers(arguments[0]).get(0), Integer.parseInt(arguments[1]), new File(arguments[2]),
          arguments.length > 4 ? List.of() : peers(arguments[3]));
    } catch (Throwable error) {
      KvMachine.halt(error);
    }
  }

  private RatisKv(RaftPeer me, int httpPort, File data, List<RaftPeer> founders) throws IOException {
    var properties = new RaftProperties();
    for (String name : System.getProperties().stringPropertyNames())
      if (name.startsWith("raft.")) properties.set(name, System.getProperty(name));
    InetSocketAddress address = NetUtils.createSocketAddr(me.getAddress());
    RaftServerConfigKeys.setStorageDir(properties, List.of(data));
    GrpcConfigKeys.Server.setHost(properties, address.getHostString());
    GrpcConfigKeys.Server.setPort(properties, address.getPort());
    server = RaftServer.newBuilder().setServerId(me.getId()).setGroup(RaftGroup.valueOf(GROUP, founders))
        .setProperties(properties).setStateMachine(machine).setOption(RaftStorage.StartupOption.RECOVER).build();
    server.start();

    System.setProperty("sun.net.httpserver.nodelay", "true");
    var http = HttpServer.create(new InetSocketAddress(address.getAddress(), httpPort), 256);
    http.setExecutor(Executors.newCachedThreadPool());
    http.createContext("/", this::serve);
    http.start();
  }

  private static List<RaftPeer> peers(String list) {
    return Arrays.stream(list.split(",")).map(peer -> peer.split("="))
        .map(parts -> RaftPeer.newBuilder().setId(parts[0]).setAddress(parts[1]).build()).toList();
  }

  private void serve(HttpExchange exchange) throws IOException {
    Response response;
    try {
      String[] path = exchange.getRequestURI().getPath().split("/");
      String body = new String(exchange.getRequestBody().readAllBytes());
      response = exchange.getRequestMethod().equals("GET") ? new Response(200, query(path)) : change(path, body);
    } catch (Exception error) {
      response = new Response(500, error.toString());
    }
    try (exchange) {
      byte[] bytes = response.body.getBytes();
      exchange.sendResponseHeaders(response.status, bytes.length);
      exchange.getResponseBody().write(bytes);
    }
  }

  private String query(String[] path) throws Exception {
    return switch (path[1]) {
      case "kv" -> submit(path[2], RaftClientRequest.readRequestType());
      case "local" -> machine.map.get(path[2]);
      case "state" -> machine.map.state();
      case "members" -> server.getDivision(GROUP).getRaftConf().getCurrentPeers().stream()
          .map(RaftPeer::getId).toList().toString();
      case "status" -> status();
      default -> throw new IllegalArgumentException(path[1]);
    };
  }

  private Response change(String[] path, String body) throws Exception {
    if (!path[1].equals("snapshot") && !server.getDivision(GROUP).getInfo().isLeader())
      return new Response(421, status());
    if (path[1].equals("kv"))
      return new Response(200, submit(path[2] + "\n" + body, RaftClientRequest.writeRequestType()));
    long call = calls.incrementAndGet();
    RaftPeerId me = server.getId();
    checked(switch (path[1]) {
      case "snapshot" -> server.snapshotManagement(
          SnapshotManagementRequest.newCreate(client, me, GROUP, call, TIMEOUT_MS, 1));
      case "leader" -> server.transferLeadership(
          new TransferLeadershipRequest(client, me, GROUP, call, RaftPeerId.valueOf(body), 0));
      case "members" -> server.setConfiguration(new SetConfigurationRequest(client, me, GROUP, call, peers(body)));
      default -> throw new IllegalArgumentException(path[1]);
    });
    return new Response(200, "{}");
  }

  private String submit(String command, RaftClientRequest.Type type) throws Exception {
    var request = RaftClientRequest.newBuilder().setClientId(client).setServerId(server.getId()).setGroupId(GROUP)
        .setCallId(calls.incrementAndGet()).setMessage(Message.valueOf(command)).setType(type).build();
    var reply = server.submitClientRequestAsync(request).get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    return checked(reply).getMessage().getContent().toStringUtf8();
  }

  private static RaftClientReply checked(RaftClientReply reply) throws IOException {
    if (!reply.isSuccess()) throw new IOException(reply.getException());
    return reply;
  }

  /** The term is read twice, so that the leader is that term's. */
  private String status() throws IOException {
    var info = server.getDivision(GROUP).getInfo();
    long term = info.getCurrentTerm();
    String leader = Objects.toString(info.getLeaderId(), "0");
    return "{\"leader\":" + (term == info.getCurrentTerm() ? leader : "0") + ",\"term\":" + term + "}";
  }
}
