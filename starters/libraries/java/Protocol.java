// Talks to redlock-chaos, and needs no change. The test decides when the program asks for the lock,
// and how long the work takes. Like a service, the program logs an exception and lives on.
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;

final class Protocol {
  static final String KEY = System.getenv("LOCK_KEY");
  /** In milliseconds. */
  static final int LEASE = Integer.parseInt(System.getenv("LOCK_TTL_MS"));

  interface Call {
    void run() throws Exception;
  }

  private enum State { ASKING, HOLDING, DONE, TIMING }

  private static final Scanner ORDERS = new Scanner(System.in);
  private static final List<Double> WAITS = new ArrayList<>();
  private static State state;
  private static double askedAt;

  private static synchronized void become(State next, String line) {
    state = next;
    if (line != null) System.out.println(line);
  }

  private static String awaitOrder() {
    if (!ORDERS.hasNextLine()) System.exit(0);
    return ORDERS.nextLine();
  }

  private static double now() {
    return System.nanoTime() / 1e6;
  }

  /** The critical section. `details` follow the key, as in `fencing=12`. */
  static void work(String... details) {
    if (state == State.TIMING) {
      WAITS.add(now() - askedAt);
      return;
    }
    become(State.HOLDING, ("enter " + KEY + " " + String.join(" ", details)).trim());
    awaitOrder();
    become(State.DONE, null);
  }

  /** Stops the work, if any is under way. */
  static synchronized void lost(Object reason) {
    if (state == State.HOLDING) become(State.DONE, "lost " + KEY + " " + reason);
  }

  private static void attempt(Call turn) {
    try {
      turn.run();
    } catch (Exception e) {
      e.printStackTrace();
    }
  }

  /** For `compare`, takes the lock as often as possible, and then reports each wait. */
  private static void time(Call turn, int millis) {
    become(State.TIMING, null);
    WAITS.clear();
    double began = now();
    for (askedAt = began; askedAt - began < millis; askedAt = now()) attempt(turn);
    for (double wait : WAITS) System.out.println("waited " + KEY + " " + wait);
    System.out.println("timed " + KEY + " " + (askedAt - began));
  }

  /** Repeats `turn`, which takes the lock, calls `work`, and releases the lock. */
  static void serve(Call turn) {
    while (true) {
      become(State.ASKING, "try " + KEY + " timeable");
      String[] order = awaitOrder().split(" ");
      if (order[0].equals("time")) time(turn, Integer.parseInt(order[1]));
      else attempt(turn);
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
