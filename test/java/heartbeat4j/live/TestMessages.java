package heartbeat4j.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
    private static final long PATIENCE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Lab lab;
    private final List<String> said = new ArrayList<>();
    private final List<Runnable> again = new ArrayList<>();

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
        return said.size();
    }

    void send(LabHost host, String word) {
        send(host, word, "", " 0 0");
    }

    /** Sends a message that is long enough to be compressed, if compression is enabled. */
    void sendLarge(LabHost host, String word) {
        StringBuilder fields = new StringBuilder();
        for (int i = 1; i <= 9; i++) {
            fields.append("long")
                    .append(i)
                    .append('=')
                    .append("not so random. ".repeat(28))
                    .append("\\n");
        }
        send(host, word, fields.toString(), " 420 420");
    }

    private void send(LabHost host, String word, String fields, String lengths) {
        write(host, word, fields);
        String line = host.name() + " " + word + lengths;
        said.add(line);
        if (host.program() == Program.C) {
            again.add(
                    () -> {
                        if (!heard(host).contains(line)) {
                            write(host, word, fields);
                        }
                    });
        }
    }

    /**
     * Resends the messages that a C node has not delivered locally. In the first second after its
     * start, C may lose what is written to its FIFO, even with a C peer.
     */
    void resendLost() {
        AtomicLong next = new AtomicLong(System.nanoTime() + PATIENCE_NANOS);
        lab.await(
                "C hears its own words",
                () -> {
                    if (lostByC() && System.nanoTime() - next.get() > 0) {
                        again.forEach(Runnable::run);
                        next.addAndGet(PATIENCE_NANOS);
                    }
                    return !lostByC();
                });
    }

    /** Uses a single write, because concurrent writes of two scripts would be interleaved. */
    private static void write(LabHost host, String word, String fields) {
        String text = ">>>\\nt=word\\nword=" + word + "\\n" + fields + "<<<\\n";
        host.run("sh", "-c", "printf '" + text + "' >/var/lib/heartbeat/fifo").mustSucceed();
    }

    void awaitDeliveredOnce() {
        try {
            lab.await("every word is heard by both", this::allHeard);
        } catch (AssertionError notHeard) {
            throw lostByC()
                    ? new ScenarioRetry.LostScriptMessage("a word on its own host", "" + notHeard)
                    : notHeard;
        }
        for (LabHost host : lab.hosts()) {
            assertEquals(sorted(said), sorted(heard(host)), "heard by " + host.name());
        }
    }

    /** Whether a C node lacks one of its own messages, which pass only through its FIFO. */
    private boolean lostByC() {
        return lab.hosts().stream()
                .filter(host -> host.program() == Program.C)
                .anyMatch(host -> !heard(host).containsAll(saidOn(host)));
    }

    private List<String> saidOn(LabHost host) {
        return said.stream().filter(word -> word.startsWith(host.name() + " ")).toList();
    }

    private boolean allHeard() {
        return lab.hosts().stream().allMatch(host -> heard(host).containsAll(said));
    }

    private static List<String> heard(LabHost host) {
        return host.log(LOG).lines().toList();
    }

    private static List<String> sorted(List<String> words) {
        List<String> sorted = new ArrayList<>(words);
        Collections.sort(sorted);
        return sorted;
    }
}
