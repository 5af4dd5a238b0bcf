import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Runs three nodes on loopback for a moment, so that the JVM can list the classes for its archive. */
public final class KvTraining {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  public static void main(String[] folder) throws Exception {
    List<String> peers = new ArrayList<>();
    List<Integer> ports = List.of(freePort(), freePort(), freePort());
    for (int id = 1; id <= 3; id++) peers.add(id + "=127.0.0.1:" + freePort());
    for (int i = 0; i < 3; i++)
      RatisKv.main(new String[] {peers.get(i), ports.get(i).toString(), folder[0] + "/" + i, String.join(",", peers)});
    for (int round = 0, writes = 0; round < 100 && writes < 6; round++, Thread.sleep(200))
      for (int port : ports) {
        if (succeeds(port, "PUT /kv/k", 1)) writes++;
        for (String request : List.of("GET /kv/k", "GET /state", "GET /members", "POST /snapshot", "PUT /leader"))
          succeeds(port, request, round % 3 + 1);
      }
    Runtime.getRuntime().halt(0);
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0, 1, LOOPBACK)) {
      return socket.getLocalPort();
    }
  }

  private static boolean succeeds(int port, String request, int digit) {
    try (var socket = new Socket(LOOPBACK, port)) {
      socket.setSoTimeout(5000);
      socket.getOutputStream().write((request + " HTTP/1.0\r\nContent-Length: 1\r\n\r\n" + digit).getBytes());
      return new String(socket.getInputStream().readAllBytes()).startsWith("HTTP/1.1 200");
    } catch (IOException error) {
      return false;
    }
  }
}
