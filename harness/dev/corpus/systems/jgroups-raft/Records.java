// A list of records that jgroups-raft replicates. A request is one line: "read", or a number to append.

import java.io.*;
import java.net.*;
import java.util.concurrent.TimeUnit;
import org.jgroups.*;
import org.jgroups.raft.*;

public class Records implements StateMachine, Receiver {
  private String records = "";

  public synchronized byte[] apply(byte[] data, int offset, int length, boolean needsResponse) {
    String command = new String(data, offset, length);
    if (command.equals("read")) return ("[" + records + "]").getBytes();
    records += records.isEmpty() ? command : "," + command;
    return "null".getBytes();
  }

  public synchronized void readContentFrom(DataInput in) throws IOException {
    records = in.readUTF();
  }

  public synchronized void writeContentTo(DataOutput out) throws IOException {
    out.writeUTF(records);
  }

  public void viewAccepted(View view) {
    System.out.println("view " + view);
  }

  static RaftHandle join() throws Exception {
    while (true) {
      Records records = new Records();
      JChannel channel = new JChannel("stack.xml").name(System.getProperty("id")).setReceiver(records);
      RaftHandle raft = new RaftHandle(channel, records);
      raft.addRoleListener(role -> System.out.println(role + " in term " + raft.currentTerm()));
      try {
        channel.connect("records");
        System.out.println("joined with " + raft.raft());
        return raft;
      } catch (SecurityException refusal) {
        // The others refuse a restarted server until they have noticed that its last process is gone.
        channel.close();
        Thread.sleep(1000);
      }
    }
  }

  static String execute(RaftHandle raft, String command) {
    byte[] data = command.getBytes();
    boolean skipsLog = command.equals("read") && "get".equals(System.getenv("READS"));
    try {
      var response = skipsLog ? raft.getAsync(data, 0, data.length) : raft.setAsync(data, 0, data.length);
      return new String(response.get(1, TimeUnit.SECONDS));
    } catch (Exception error) {
      System.out.println(raft.raft() + raft.raft().dumpCommitTable().replace("\n", " "));
      return "error " + error;
    }
  }

  static void serve(RaftHandle raft, Socket socket) {
    try (socket) {
      var requests = new BufferedReader(new InputStreamReader(socket.getInputStream()));
      for (String line = requests.readLine(); line != null; line = requests.readLine())
        socket.getOutputStream().write((execute(raft, line) + "\n").getBytes());
    } catch (IOException closed) {
      // The client reconnects.
    }
  }

  public static void main(String[] args) throws Exception {
    RaftHandle raft = join();
    var listener = new ServerSocket(Integer.getInteger("client"), 50, InetAddress.getByName(System.getProperty("host")));
    while (true) {
      Socket socket = listener.accept();
      new Thread(() -> serve(raft, socket)).start();
    }
  }
}
