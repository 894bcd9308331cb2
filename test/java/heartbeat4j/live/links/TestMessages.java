package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.ScenarioRetry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends test messages from a host's FIFO to the rc.d handlers of all hosts, and checks that each is
 * delivered exactly once.
 */
final class TestMessages {
  private static final String LOG = "words.log";

  /** Far longer than a delivery takes, so that a message that was not lost is not resent. */
  private static final long RESEND_AFTER_NANOS = Duration.ofSeconds(10).toNanos();

  private final Lab lab;
  private final List<String> sent = new ArrayList<>();
  private final List<Runnable> resends = new ArrayList<>();

  private TestMessages(Lab lab) {
    this.lab = lab;
  }

  /** Installs the handlers; to be called before the daemons start. */
  static TestMessages on(Lab lab) {
    for (LabHost host : lab.hosts()) {
      host.write(
          "ha.d/rc.d/word",
          "rwxr-xr-x",
          "#!/bin/sh\necho \"$HA_src $HA_word ${#HA_long1} ${#HA_long9}\" >>/var/log/"
              + LOG
              + "\n");
    }
    return new TestMessages(lab);
  }

  /** The number of messages sent. */
  int count() {
    return sent.size();
  }

  void send(LabHost host, String message) {
    send(host, message, "", " 0 0");
  }

  /** Sends a message that is long enough to be compressed, if compression is enabled. */
  void sendLarge(LabHost host, String message) {
    StringBuilder fields = new StringBuilder();
    for (int i = 1; i <= 9; i++) {
      fields
          .append("long")
          .append(i)
          .append('=')
          .append("not so random. ".repeat(28))
          .append("\\n");
    }
    send(host, message, fields.toString(), " 420 420");
  }

  private void send(LabHost host, String message, String fields, String lengths) {
    write(host, message, fields);
    String line = host.name() + " " + message + lengths;
    sent.add(line);
    if (host.program() == Program.HEARTBEAT3) {
      resends.add(() -> {
        if (!receivedBy(host).contains(line)) {
          write(host, message, fields);
        }
      });
    }
  }

  /**
   * Resends the messages that a C node has not delivered locally. In the first second after its
   * start, C may lose what is written to its FIFO, even with a C peer.
   */
  void resendLost() {
    AtomicLong next = new AtomicLong(System.nanoTime() + RESEND_AFTER_NANOS);
    lab.await(
        "C hears its own words",
        () -> {
          if (hasHeartbeat3LostOne() && System.nanoTime() - next.get() > 0) {
            resends.forEach(Runnable::run);
            next.addAndGet(RESEND_AFTER_NANOS);
          }
          return !hasHeartbeat3LostOne();
        });
  }

  /** Uses a single write, because concurrent writes of two scripts would be interleaved. */
  private static void write(LabHost host, String message, String fields) {
    String text = ">>>\\nt=word\\nword=" + message + "\\n" + fields + "<<<\\n";
    host.run("sh", "-c", "printf '" + text + "' >/var/lib/heartbeat/fifo").mustSucceed();
  }

  void awaitDeliveredOnce() {
    try {
      lab.await("every word is heard by both", this::areAllDelivered);
    } catch (AssertionError notDelivered) {
      throw hasHeartbeat3LostOne()
          ? new ScenarioRetry.LostScriptMessage("a word on its own host", "" + notDelivered)
          : notDelivered;
    }
    for (LabHost host : lab.hosts()) {
      assertEquals(sorted(sent), sorted(receivedBy(host)), "heard by " + host.name());
    }
  }

  /** Whether a C node lacks one of its own messages, which pass only through its FIFO. */
  private boolean hasHeartbeat3LostOne() {
    return lab.hosts().stream()
        .filter(host -> host.program() == Program.HEARTBEAT3)
        .anyMatch(host -> !receivedBy(host).containsAll(sentBy(host)));
  }

  private List<String> sentBy(LabHost host) {
    return sent.stream().filter(message -> message.startsWith(host.name() + " ")).toList();
  }

  private boolean areAllDelivered() {
    return lab.hosts().stream().allMatch(host -> receivedBy(host).containsAll(sent));
  }

  private static List<String> receivedBy(LabHost host) {
    return host.log(LOG).lines().toList();
  }

  private static List<String> sorted(List<String> messages) {
    List<String> sorted = new ArrayList<>(messages);
    Collections.sort(sorted);
    return sorted;
  }
}
