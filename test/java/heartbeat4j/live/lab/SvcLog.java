package heartbeat4j.live.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** The logs that test/lab/Svc has written on all hosts, merged by time. */
public record SvcLog(List<Line> lines) {
  public SvcLog {
    lines = List.copyOf(lines);
  }

  /** One line; {@code exit} is empty where an action begins. */
  public record Line(double at, String host, String service, String action, String exit) {
    public boolean isBegin() {
      return exit.isEmpty();
    }

    public String call() {
      return host + " " + service + " " + action;
    }
  }

  public static SvcLog of(Lab lab) {
    List<Line> lines = new ArrayList<>();
    lab.hosts().forEach(h -> h.log("svc.log").lines().map(SvcLog::parse).forEach(lines::add));
    lines.sort(Comparator.comparingDouble(Line::at));
    return new SvcLog(lines);
  }

  private static Line parse(String text) {
    String[] words = text.split(" ");
    return new Line(
        Double.parseDouble(words[0]),
        words[1],
        words[2],
        words[3],
        words[4].equals("end") ? words[5] : "");
  }

  /** The successful starts and stops in order of their end, such as "primary p start". */
  public List<String> completedCalls() {
    return lines.stream()
        .filter(l -> l.exit().equals("0") && !l.action().equals("status"))
        .map(Line::call)
        .toList();
  }

  public long count(String host, String service, String action) {
    String what = host + " " + service + " " + action;
    return lines.stream().filter(l -> l.isBegin() && l.call().equals(what)).count();
  }

  /**
   * Fails when a service began to start on a host before another host had finished stopping it.
   * Only for scenarios in which every host stays alive.
   */
  public void assertNeverOnTwoHosts() {
    Safety.assertNoOverlap(Safety.Subject.SERVICE, overlaps());
  }

  /** A safety assertion, for a host that must wait for fencing or may own nothing. */
  public void assertNotStarted(String host, String service) {
    Safety.check(() -> assertEquals(0, count(host, service, "start"), lines::toString));
  }

  List<String> overlaps() {
    TreeSet<String> running = new TreeSet<>();
    List<String> wrong = new ArrayList<>();
    for (Line line : lines) {
      if (line.action().equals("start") && line.isBegin()) {
        running.stream()
            .filter(r -> r.endsWith(" " + line.service()))
            .filter(r -> !r.startsWith(line.host() + " "))
            .forEach(r -> wrong.add(line + " while it ran as " + r));
        running.add(line.host() + " " + line.service());
      } else if (line.action().equals("stop") && line.exit().equals("0")) {
        running.remove(line.host() + " " + line.service());
      }
    }
    return wrong;
  }
}
