// An OkHttp WebSocket client with the library's pings. The library does not reconnect, so the application does.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.WebSocket;
import okhttp3.WebSocketListener;
import sun.misc.Signal;

public class Main {
  static final int NORMAL_CLOSURE = 1000;
  static final CountDownLatch stopping = new CountDownLatch(1);
  static volatile WebSocket current;

  public static void main(String[] args) throws InterruptedException {
    int interval = Integer.parseInt(args[2]);
    int timeout = Integer.parseInt(args[3]);
    Request request = new Request.Builder().url("ws://" + args[0] + ":" + args[1]).build();
    // On a WebSocket, the read timeout applies only to the handshake.
    OkHttpClient http = new OkHttpClient.Builder()
        .pingInterval(interval, TimeUnit.MILLISECONDS)
        .connectTimeout(interval + timeout, TimeUnit.MILLISECONDS)
        .readTimeout(interval + timeout, TimeUnit.MILLISECONDS)
        .build();

    // Unlike a shutdown hook, this lets threads that outlive close() keep the process alive.
    Signal.handle(new Signal("TERM"), signal -> {
      stopping.countDown();
      WebSocket socket = current;
      if (socket == null) http.dispatcher().cancelAll();
      else socket.close(NORMAL_CLOSURE, null);
    });
    forwardStdin(text -> {
      WebSocket socket = current;
      if (socket != null) socket.send(text);
    });

    do {
      Listener listener = new Listener();
      http.newWebSocket(request, listener);
      listener.ended.await();
    } while (!stopping.await(200, TimeUnit.MILLISECONDS));
    http.dispatcher().executorService().shutdown();
    http.connectionPool().evictAll();
  }

  static void forwardStdin(Consumer<String> send) {
    Thread thread = new Thread(() -> new BufferedReader(new InputStreamReader(System.in)).lines().forEach(send));
    thread.setDaemon(true);
    thread.start();
  }

  static class Listener extends WebSocketListener {
    final CountDownLatch ended = new CountDownLatch(1);

    @Override
    public void onOpen(WebSocket socket, Response response) {
      current = socket;
      System.out.println("connected");
      if (stopping.getCount() == 0) socket.close(NORMAL_CLOSURE, null);
    }

    @Override
    public void onClosing(WebSocket socket, int code, String reason) {
      socket.close(NORMAL_CLOSURE, null);
    }

    @Override
    public void onClosed(WebSocket socket, int code, String reason) {
      end(code + " " + reason);
    }

    @Override
    public void onFailure(WebSocket socket, Throwable error, Response response) {
      end(error.toString());
    }

    void end(String reason) {
      current = null;
      System.out.println("connection lost " + reason);
      ended.countDown();
    }
  }
}
