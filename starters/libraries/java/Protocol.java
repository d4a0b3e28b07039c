// Talks to redlock-chaos, and needs no change. The test decides when the program asks for the lock,
// and how long the work takes. Like a service, the program logs an exception and lives on.
import java.util.Scanner;

final class Protocol {
  static final String KEY = System.getenv("LOCK_KEY");
  /** In milliseconds. */
  static final int LEASE = Integer.parseInt(System.getenv("LOCK_TTL_MS"));

  interface Call {
    void run() throws Exception;
  }

  private enum State { ASKING, HOLDING, DONE }

  private static final Scanner ORDERS = new Scanner(System.in);
  private static State state;

  private static synchronized void become(State next, String line) {
    state = next;
    if (line != null) System.out.println(line);
  }

  private static void awaitOrder() {
    if (!ORDERS.hasNextLine()) System.exit(0);
    ORDERS.nextLine();
  }

  /** The critical section. `details` follow the key, as in `fencing=12`. */
  static void work(String... details) {
    become(State.HOLDING, ("enter " + KEY + " " + String.join(" ", details)).trim());
    awaitOrder();
    become(State.DONE, null);
  }

  /** Stops the work, if any is under way. */
  static synchronized void lost(Object reason) {
    if (state == State.HOLDING) become(State.DONE, "lost " + KEY + " " + reason);
  }

  /** Repeats `turn`, which takes the lock, calls `work`, and releases the lock. */
  static void serve(Call turn) {
    while (true) {
      become(State.ASKING, "try " + KEY);
      awaitOrder();
      try {
        turn.run();
      } catch (Exception e) {
        e.printStackTrace();
      }
      if (state == State.ASKING) System.out.println("refused " + KEY);
    }
  }

  static void serve(Call acquire, Call release) {
    serve(() -> {
      acquire.run();
      try {
        work();
      } finally {
        release.run();
      }
    });
  }
}
