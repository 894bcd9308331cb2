package heartbeat4j.config.explain;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.Judged;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/** What ha check says about lines that are good. */
class HealthExplanationTest {
    private static List<String> said(String line) {
        return HealthExplanation.of(Judged.accepted(Judged.haCfWith(line + "\n")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "monitor httpd | httpd is looked at every 5 s; after 2 failures in a row (5 to 10"
                        + " s, 16 s if the check hangs) it is restarted once, then group"
                        + " 198.51.100.50 moves",
                "monitor 198.51.100.50 fall=1 restart=0 | all of group 198.51.100.50 is looked at"
                        + " every 5 s; after one failure (0 to 5 s, 8 s if the check hangs) the"
                        + " group moves",
                "monitor httpd interval=500ms restart=3 | httpd is looked at every 500 ms; after"
                        + " 2 failures in a row (500 ms to 1 s, 7 s if the check hangs) it is"
                        + " restarted, 3 times at most, then group 198.51.100.50 moves"
            })
    void aMonitorIsToldWithTheTimeUntilItActs(String line, String words) {
        assertEquals(List.of(words), said(line));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "track_script chk timeout=1s pidof a | chk runs every 2 s; after 2 failures in a"
                        + " row (2 to 4 s, 5 s if the check hangs) this node is unfit for all"
                        + " groups; a fit node takes over",
                "track_interface eth0 weight=-10 | while interface eth0 is down this node is 10"
                        + " points worse for all groups; a better one takes over",
                "track_process nginx groups=httpd | while no process nginx runs this node is"
                        + " unfit for group 198.51.100.50; a fit node takes over",
                "track_process nginx quorum=3 weight=-1 | while fewer than 3 processes nginx run"
                        + " this node is 1 point worse for all groups; a better one takes over",
                "track_file /run/unfit | while the file /run/unfit says anything but 0 this node"
                        + " is unfit for all groups; a fit node takes over",
                "notify_stop group=httpd /bin/true | when heartbeat stops, for group"
                        + " 198.51.100.50, user root runs /bin/true",
                "notify user=nobody /bin/true | when this node becomes something else for a"
                        + " group, user nobody runs /bin/true"
            })
    void whatIsWatchedIsToldBelowTheAdviceToMonitor(String line, String words) {
        assertEquals(
                List.of(
                        "no monitor: a service that ends by itself stays down; \"monitor"
                                + " 198.51.100.50\" looks after that group",
                        words),
                said(line));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "auto_failback after 60s window 22:30-04:00 | on: a group returns to its own node"
                        + " once that has been well for 60 s, between 22:30 and 04:00",
                "auto_failback on | on: a group returns to its own node as soon as that node is"
                        + " back",
                "auto_failback legacy | legacy: a group returns to its own node, by the protocol"
                        + " of Heartbeat 1; between two nodes of heartbeat4j as soon as that node"
                        + " is back"
            })
    void theWayHomeIsToldWithItsTimes(String line, String words) {
        List<String> said = Explanation.of(Judged.accepted(Judged.haCfWith(line + "\n")));

        assertTrue(said.contains("auto_failback: " + words), said.toString());
    }
}
