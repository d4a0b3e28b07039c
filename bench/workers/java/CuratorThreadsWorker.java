// Curator's InterProcessMutex, which two threads share that may be interrupted.
public class CuratorThreadsWorker {
  public static void main(String[] variants) {
    var mutex = CuratorWorker.mutex(variants);
    Asker.serve(mutex::acquire, mutex::release);
  }
}
