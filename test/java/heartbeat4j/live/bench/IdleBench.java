package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Measures the memory and CPU use of an idle node under each {@link Product} in its usual setup,
 * all at the same time, and the response time of status commands. Started by test/bench/run.
 */
final class IdleBench {
  private static final Product.Settings SETTINGS = Trial.usual(Trial.Course.POWER_CUT).settings();

  /** Startup is complete after the last gratuitous ARP, which takes less than this. */
  private static final Duration REST = Duration.ofSeconds(15);

  private static final int ROUNDS = 5;

  /** Calls of one command in a row, so that the shell's startup time does not count. */
  private static final int CALLS = 20;

  /**
   * Sums up all processes of the daemon's executable, which nothing else runs on an idle host. RSS
   * counts a shared page in each process, PSS divides it among them.
   */
  private static final String COUNT =
      """
      for file in /run/heartbeat.pid /run/lab-daemon.pid; do
          [ -r $file ] && read -r pid <$file && exe=$(readlink /proc/$pid/exe) && break
      done
      processes=0 rss=0 pss=0 ticks=0
      for folder in /proc/[0-9]*; do
          [ "$(readlink $folder/exe)" = "$exe" ] || continue
          { read -r line <$folder/stat; } 2>/dev/null || continue
          memory=$(cat $folder/smaps_rollup 2>/dev/null) || continue
          set -- ${line##*) }
          ticks=$((ticks + ${12} + ${13}))
          processes=$((processes + 1))
          while read -r name value _; do
              case $name in
                  Rss:) rss=$((rss + value)) ;;
                  Pss:) pss=$((pss + value)) ;;
              esac
          done <<<"$memory"
      done
      echo $processes $rss $pss $((ticks * 1000 / $(getconf CLK_TCK)))
      """;

  /** Prints how many microseconds one call takes. */
  private static final String CALL =
      """
      calls=$1; shift
      begin=${EPOCHREALTIME/[.,]/}
      for ((i = 0; i < calls; i++)); do "$@" >/dev/null || exit 1; done
      echo $(((${EPOCHREALTIME/[.,]/} - begin) / calls))
      """;

  private static final Map<String, List<String>> STATUS_COMMANDS = statusCommands();

  private final Map<Product, Lab> labs = new EnumMap<>(Product.class);

  /** Totals of the daemon's processes: memory in kilobytes, CPU time in milliseconds. */
  record Cost(int processes, long rss, long pss, long busy) {
    static Cost of(LabHost host) {
      String[] words = host.run("bash", "-c", COUNT).mustSucceed().line().split(" ");
      return new Cost(
          Integer.parseInt(words[0]),
          Long.parseLong(words[1]),
          Long.parseLong(words[2]),
          Long.parseLong(words[3]));
    }
  }

  /** Totals of the JVM's threads, without the one that jcmd needs. */
  private record Work(long atNanos, long threads, long wakeups, long allocatedBytes) {
    private static final Pattern ALLOCATED =
        Pattern.compile("^\"(?!Attach Listener).* allocated=(\\d+)([BKMG]) ", Pattern.MULTILINE);
    private static final String WAKEUPS =
        "for task in /proc/$1/task/*; do grep -q Attach $task/comm"
            + " || awk '/^voluntary_ctxt_switches/ { print $2 }' $task/status; done";

    static Work of(LabHost host) {
      String pid = host.run("cat", "/run/heartbeat.pid").mustSucceed().line().strip();
      String jcmd = System.getProperty("java.home") + "/bin/jcmd";
      String dump = host.run(jcmd, pid, "Thread.print", "-e").mustSucceed().text();
      long at = System.nanoTime();
      LongSummaryStatistics wakeups =
          host.run("sh", "-c", WAKEUPS, "sh", pid)
              .text()
              .lines()
              .mapToLong(Long::parseLong)
              .summaryStatistics();
      long allocated =
          ALLOCATED
              .matcher(dump)
              .results()
              .mapToLong(it -> Long.parseLong(it.group(1)) << (10 * "BKMG".indexOf(it.group(2))))
              .sum();
      return new Work(at, wakeups.getCount(), wakeups.getSum(), allocated);
    }
  }

  private IdleBench() {}

  /** Argument: the number of seconds over which CPU time is measured. */
  public static void main(String[] arguments) throws Exception {
    new IdleBench().run(Duration.ofSeconds(Integer.parseInt(arguments[0])));
  }

  private static Map<String, List<String>> statusCommands() {
    Map<String, List<String>> commands = new LinkedHashMap<>();
    commands.put("cl_status hbstatus", List.of("cl_status", "hbstatus"));
    commands.put("cl_status nodestatus", List.of("cl_status", "nodestatus", "secondary"));
    commands.put("cl_status rscstatus", List.of("cl_status", "rscstatus"));
    commands.put("ha status", List.of("ha", "status"));
    return commands;
  }

  private void run(Duration time) throws InterruptedException {
    try {
      for (Product product : Product.values()) {
        Lab lab = product.build(SETTINGS);
        labs.put(product, lab);
        lab.hosts().forEach(LabHost::startDaemon);
      }
      labs.forEach((product, lab) ->
          Await.until(
              product + " has the address",
              lab::diagnostics,
              () -> owner(lab).holds(Cluster.FLOATING)));
      Thread.sleep(REST);
      printCosts(time);
      printWorkPerSecond();
      printResponseTimes();
    } finally {
      labs.values().forEach(Lab::close);
    }
  }

  private static LabHost owner(Lab lab) {
    return lab.hosts().getFirst();
  }

  private void printCosts(Duration time) throws InterruptedException {
    Map<Product, Cost> before = costs();
    Thread.sleep(time);
    System.out.println("| an idle owner | processes | RSS MB | PSS MB | processor time, percent |");
    System.out.println("| --- | ---: | ---: | ---: | ---: |");
    costs()
        .forEach((product, cost) -> {
          long busy = cost.busy() - before.get(product).busy();
          print(
              "| %s | %d | %.1f | %.1f | %.2f |",
              product,
              cost.processes(),
              cost.rss() / 1024.0,
              cost.pss() / 1024.0,
              busy * 100.0 / time.toMillis());
        });
  }

  private Map<Product, Cost> costs() {
    Map<Product, Cost> costs = new EnumMap<>(Product.class);
    labs.forEach((product, lab) -> costs.put(product, Cost.of(owner(lab))));
    return costs;
  }

  /** These figures do not depend on the speed of the machine. */
  private void printWorkPerSecond() throws InterruptedException {
    LabHost host = owner(labs.get(Product.HEARTBEAT4J));
    Work before = Work.of(host);
    Thread.sleep(REST);
    Work after = Work.of(host);
    double seconds = (after.atNanos() - before.atNanos()) / 1e9;
    print(
        "%n| %s | threads | wakeups per second | bytes allocated per second |",
        Product.HEARTBEAT4J);
    print("| --- | ---: | ---: | ---: |");
    print(
        "| an idle owner | %d | %.1f | %.0f |",
        after.threads(),
        (after.wakeups() - before.wakeups()) / seconds,
        (after.allocatedBytes() - before.allocatedBytes()) / seconds);
  }

  /** Times the products in turn, subtracting an empty command timed in the same round. */
  private void printResponseTimes() {
    System.out.println();
    System.out.println("| ms more than an empty command: least, median, most | | |");
    System.out.println("| --- | ---: | ---: |");
    Set<Product> asked = Set.of(Product.HEARTBEAT4J, Product.HEARTBEAT);
    print("| | %s | %s |", Product.HEARTBEAT4J, Product.HEARTBEAT);
    STATUS_COMMANDS.forEach((name, words) -> {
      Map<Product, List<Double>> all = new EnumMap<>(Product.class);
      for (int i = 0; i < ROUNDS; i++) {
        for (Product product : asked) {
          LabHost host = owner(labs.get(product));
          if (host.run("test", "-x", command(host, words)).exit() == 0) {
            all.computeIfAbsent(product, _ -> new ArrayList<>()).add(responseMillis(host, words));
          }
        }
      }
      print(
          "| %s | %s | %s |",
          name, summary(all.get(Product.HEARTBEAT4J)), summary(all.get(Product.HEARTBEAT)));
    });
  }

  private static String summary(List<Double> values) {
    if (values == null) {
      return "-";
    }
    List<Double> sorted = values.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        "%.1f, %.1f, %.1f",
        sorted.getFirst(),
        sorted.get(sorted.size() / 2),
        sorted.getLast());
  }

  private static double responseMillis(LabHost host, List<String> statusCommand) {
    List<String> words = new ArrayList<>(statusCommand);
    words.set(0, command(host, statusCommand));
    return (micros(host, words) - micros(host, List.of("/bin/true"))) / 1000.0;
  }

  private static String command(LabHost host, List<String> statusCommand) {
    return host.program().command(statusCommand.getFirst());
  }

  private static long micros(LabHost host, List<String> command) {
    List<String> words = new ArrayList<>(List.of("bash", "-c", CALL, "bash", "" + CALLS));
    words.addAll(command);
    return Long.parseLong(host.run(words.toArray(String[]::new)).mustSucceed().line());
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
