import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;

/** The driver of H2's MVStore, which commits and syncs each write. client.ts describes the protocol. */
public class Driver extends Thread {
  private static MVStore store;
  private static MVMap<String, String> pairs;

  private final Socket socket;

  private Driver(Socket socket) {
    this.socket = socket;
  }

  private static synchronized String handle(String[] words) {
    StringBuilder response = new StringBuilder("ok");
    if (words[0].equals("put")) {
      pairs.put(words[1], words[2]);
      store.commit();
      store.sync();
    } else {
      for (String value : pairs.values()) response.append('\t').append(value);
    }
    return response.append('\n').toString();
  }

  @Override
  public void run() {
    try (socket) {
      InputStream in = socket.getInputStream();
      byte[] chunk = new byte[65536];
      StringBuilder line = new StringBuilder();
      for (int count; (count = in.read(chunk)) > 0; ) {
        line.append(new String(chunk, 0, count));
        if (chunk[count - 1] != '\n') continue;
        socket.getOutputStream().write(handle(line.toString().trim().split(" ", 3)).getBytes());
        line.setLength(0);
      }
    } catch (IOException closed) {
      // The client connects again.
    }
  }

  public static void main(String[] args) throws IOException {
    store = new MVStore.Builder().fileName("/data/db").autoCommitDisabled().open();
    pairs = store.openMap("pairs");
    store.commit();
    store.sync();
    ServerSocket listener = new ServerSocket(7000);
    while (true) new Driver(listener.accept()).start();
  }
}
