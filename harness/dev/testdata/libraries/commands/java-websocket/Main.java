// A Java-WebSocket server or client with the library's detection of lost connections. The application reconnects.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.java_websocket.WebSocket;
import org.java_websocket.client.WebSocketClient;
import org.java_websocket.drafts.Draft_6455;
import org.java_websocket.exceptions.WebsocketNotConnectedException;
import org.java_websocket.framing.CloseFrame;
import org.java_websocket.handshake.ClientHandshake;
import org.java_websocket.handshake.ServerHandshake;
import org.java_websocket.server.WebSocketServer;
import sun.misc.Signal;

public class Main {
  static final CountDownLatch stopping = new CountDownLatch(1);
  static volatile Client current;
  static int interval;
  static int timeout;

  public static void main(String[] args) throws Exception {
    interval = Integer.parseInt(args[3]);
    timeout = Integer.parseInt(args[4]);
    // Unlike a shutdown hook, this lets threads that outlive close() keep the process alive.
    Signal.handle(new Signal("TERM"), signal -> {
      stopping.countDown();
      if (current != null) current.close();
    });
    if (args[0].equals("server")) {
      serve(new InetSocketAddress(args[1], Integer.parseInt(args[2])));
    } else {
      stayConnected(new URI("ws://" + args[1] + ":" + args[2]));
    }
  }

  static void serve(InetSocketAddress address) throws Exception {
    Server server = new Server(address);
    server.start();
    forwardStdin(server::broadcast);
    stopping.await();
    server.stop(timeout);
  }

  static void stayConnected(URI address) throws InterruptedException {
    forwardStdin(Main::sendToServer);
    do {
      Client client = new Client(address);
      current = client;
      if (client.connectBlocking(interval + timeout, TimeUnit.MILLISECONDS)) {
        if (stopping.getCount() == 0) client.close();
        client.closed.await();
      } else {
        client.closeConnection(CloseFrame.NEVER_CONNECTED, "no handshake");
      }
    } while (!stopping.await(200, TimeUnit.MILLISECONDS));
  }

  static void sendToServer(String text) {
    try {
      if (current != null) current.send(text);
    } catch (WebsocketNotConnectedException error) {
      // The message is dropped.
    }
  }

  static void forwardStdin(Consumer<String> send) {
    Thread thread = new Thread(() -> new BufferedReader(new InputStreamReader(System.in)).lines().forEach(send));
    thread.setDaemon(true);
    thread.start();
  }

  static class Client extends WebSocketClient {
    final CountDownLatch closed = new CountDownLatch(1);

    Client(URI address) {
      super(address, new Draft_6455(), null, timeout);
      setConnectionLostTimeout(interval / 1000);
    }

    @Override
    public void onOpen(ServerHandshake handshake) {
      System.out.println("connected");
    }

    @Override
    public void onClose(int code, String reason, boolean isRemote) {
      if (this == current) System.out.println("connection lost " + code + " " + reason);
      closed.countDown();
    }

    @Override
    public void onMessage(String text) {}

    @Override
    public void onError(Exception error) {
      System.err.println(error);
    }
  }

  static class Server extends WebSocketServer {
    Server(InetSocketAddress address) {
      super(address);
      setReuseAddr(true);
      setConnectionLostTimeout(interval / 1000);
    }

    @Override
    public void onOpen(WebSocket socket, ClientHandshake handshake) {
      InetSocketAddress address = socket.getRemoteSocketAddress();
      String peer = address.getHostString() + ":" + address.getPort();
      socket.setAttachment(peer);
      System.out.println("connected " + peer);
    }

    @Override
    public void onClose(WebSocket socket, int code, String reason, boolean isRemote) {
      String peer = socket.getAttachment();
      if (peer != null) System.out.println("connection lost " + peer + " " + code + " " + reason);
    }

    @Override
    public void onStart() {}

    @Override
    public void onMessage(WebSocket socket, String text) {}

    @Override
    public void onError(WebSocket socket, Exception error) {
      System.err.println(error);
    }
  }
}
