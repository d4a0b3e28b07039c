// The program protocol for two threads that share a lock and may be interrupted. Each logs an exception and lives on.
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.Semaphore;

final class Asker extends Thread {
  private final Protocol.Call acquire;
  private final Protocol.Call release;
  private final Semaphore orders = new Semaphore(0);
  private boolean isCancelled;

  private Asker(String number, Protocol.Call acquire, Protocol.Call release) {
    super(number);
    this.acquire = acquire;
    this.release = release;
  }

  static void serve(Protocol.Call acquire, Protocol.Call release) {
    var askers = Map.of("1", new Asker("1", acquire, release), "2", new Asker("2", acquire, release));
    askers.values().forEach(Thread::start);
    for (var lines = new Scanner(System.in); lines.hasNextLine(); ) {
      var line = lines.nextLine();
      askers.get(line.split(" ")[1]).hear(line);
    }
    System.exit(0);
  }

  private synchronized void hear(String line) {
    isCancelled = line.contains("cancel");
    if (line.startsWith("cancel")) interrupt();
    else orders.release();
  }

  /** Prints the message, waits for the order, and makes the call. False if the call throws. */
  private boolean attempt(String message, Protocol.Call call) {
    System.out.println(message + " as=" + getName());
    orders.acquireUninterruptibly();
    synchronized (this) {
      Thread.interrupted(); // clears an interrupt that came too late for the last call
      if (isCancelled) interrupt();
    }
    try {
      call.run();
      return true;
    } catch (Exception e) {
      e.printStackTrace();
      return false;
    }
  }

  private synchronized boolean wasCancelled() {
    return isCancelled;
  }

  @Override
  public void run() {
    while (true) {
      if (!attempt("try " + Protocol.KEY + " cancellable", acquire)) System.out.println("refused " + Protocol.KEY + " as=" + getName());
      else if (!attempt("enter " + Protocol.KEY, release) && wasCancelled()) attempt("unreleased " + Protocol.KEY, release);
    }
  }
}
