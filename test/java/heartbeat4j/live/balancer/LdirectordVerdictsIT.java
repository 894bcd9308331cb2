package heartbeat4j.live.balancer;

import static heartbeat4j.live.balancer.BalancerLab.view;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.io.IOException;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Debian's ldirectord and the daemon check the same servers, and come to the same verdicts. */
@LabTest
@Tag("long")
class LdirectordVerdictsIT {
  /** The verdict, what follows the server's address in its line, and further directives. */
  private static final List<String> CASES =
      """
      in;  80 masq; request="/text"; receive="UP"
      out; 80 masq; request="/text"; receive="DOWN"
      in;  80 masq; request="/text"; receive="läuft"
      out; 80 masq; request="/text"; receive="löuft"
      in;  80 masq; request="/text"; receive="l\\xc3\\xa4uft"
      in;  80 masq; request="/text"; receive="{"status":"UP"}"
      in;  80 masq; request="/text"; receive=" [[:digit:]]+\\s"
      in;  80 masq; request="/text"; receive="42.\\n"
      out; 80 masq; request="/text"; receive="^(?!.*UP)"
      in;  80 masq; request="/echo?q=SELECT 1"; receive="SELECT%201"
      in;  80 masq; request="/echo/ä"; receive="/%C3%A4"
      in;  80 masq; request="/echo/[a]?b|c"; receive="echo"
      in;  80 masq; request="/moved"; receive="UP"
      out; 80 masq; request="/missing"
      out; 81 masq; request="/text"
      out; 7100 masq; service=https; request="/text"
      in;  81 masq 1 "http://198.51.100.6/text", "UP"
      out; 80 masq 1 "http://198.51.100.6:81/text", "UP"
      in;  80 masq; request="/long"; receive="the end"
      in;  80 masq; request="/long"; receive="begin(.|\\n)*the end"
      in;  80 masq; request="/long"; receive="begin(.|\\s)*?the end$"
      in;  80 masq; request="/long"; receive="begin(?:a|b|\\n)*the"
      in;  80 masq; request="/long"; receive="begin(.*\\n)*the end"
      out; 80 masq; request="/long"; receive="begin(.|\\n)*absent"
      in;  7100 masq; service=simpletcp; request="stat\\n"; receive="leader"
      in;  7100 masq; service=simpletcp; request="stat\\n"; receive="leader\\n"
      out; 7100 masq; service=simpletcp; request="stat\\n"; receive="1\\s+Mode"
      in;  7101 masq; service=simpletcp; request="stat"; receive="^stat fine"
      in;  7101 masq; service=simpletcp; request="/ä"; receive="^ä fine"
      in;  5000 masq; service=simpletcp; protocol=udp; request="who"; receive="here"
      out; 5001 masq; service=simpletcp; protocol=udp; request="who"; receive="here"
      in;  80 masq; checktype=connect
      out; 81 masq; checktype=connect
      out; 80 masq; checktype=5; request="/missing"
      in;  80 masq; checktype=ping; checkcount=3
      """
          .lines()
          .toList();

  private static final int FIRST_PORT = 1000;

  /** Keeps a file for each service, with a line for its server. */
  private static final String IPVSADM =
      """
      #!/bin/sh
      cd /etc/ha.d/reference || exit
      [ "$2" = -u ] && service=UDP-$3 || service=TCP-$3
      case $1 in
      -L)
          printf '\\n\\n\\n'
          [ "$3" = --thresholds ] && end='0 0 0 0' || end='Masq 1 0 0'
          for service in ???-*; do
              [ -e "$service" ] || continue
              echo "${service%%-*}  ${service#*-} wrr"
              if read -r server <"$service"; then echo "  -> $server $end"; fi
          done
          ;;
      -A | -d) : >"$service" ;;
      -a) echo "$*" | sed 's/.*-r \\([^ ]*\\).*/\\1/' >"$service" ;;
      esac
      """;

  /** ldirectord checks in the order of the file, so this ends its first round. */
  private static final String LAST =
      """
      virtual=203.0.113.1:9999
          real=198.51.100.6:80 masq
          checktype=external
          checkcommand="/etc/ha.d/reference/checked"
      """;

  @Test
  void sameServersAreInService() throws IOException {
    LabCondition.need("ldirectord", "ldirectord");
    try (Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "alice", "bob");
        ScriptedServers servers = new ScriptedServers(lab.host("bob"))) {
      LabHost alice = lab.host("alice");
      serve(servers);
      startLdirectord(alice);
      HealthCheckProcessIT.start(alice, services());

      lab.await("ldirectord has checked all", () -> alice.has("log/checked"));
      lab.await(
          "the daemon has checked all",
          () ->
              view(alice).contains(" in ")
                  && !view(alice).contains(" " + ProductText.SERVER_UNKNOWN.text()));

      String expected = verdicts(i -> CASES.get(i).startsWith("in"));
      assertEquals(expected, verdicts(i -> inLdirectord(alice, i)), "ldirectord");
      String view = view(alice);
      assertEquals(expected, verdicts(i -> inView(view, i)), view);
    }
  }

  private static void serve(ScriptedServers servers) {
    servers.tcp(80, (in, out) -> out.send("HTTP/1.0 " + page(ScriptedServers.path(in))));
    servers.tcp(7100, (_, out) -> out.send("Version: 1\nMode: leader\n"));
    servers.tcp(7101, (in, out) -> out.send(in.lines().collect(Collectors.joining()) + " fine\n"));
    servers.udp(5000, "here\n");
  }

  private static String page(String path) {
    String good = "200 OK\r\n\r\n";
    return switch (path) {
      case "/text" -> good + "{\"status\":\"UP\"} l\u00c3\u00a4uft 42\r\n";
      case "/long" -> good + "begin" + ("ab".repeat(20) + "\n").repeat(30_000) + "the end\n";
      case "/moved" -> "302 Found\r\nLocation: /text\r\n\r\n";
      default -> path.startsWith("/echo") ? good + path : "404 Not Found\r\n\r\n";
    };
  }

  private static String services() {
    StringBuilder file = new StringBuilder("checkinterval=600\nchecktimeout=30\n");
    for (int i = 0; i < CASES.size(); i++) {
      List<String> parts = List.of(CASES.get(i).split("; +", -1));
      file.append("virtual=203.0.113.1:%d\n".formatted(FIRST_PORT + i));
      file.append("\treal=198.51.100.6:%s\n".formatted(parts.get(1)));
      if (!CASES.get(i).contains("service=")) {
        file.append("\tservice=http\n");
      }
      parts.stream().skip(2).forEach(part -> file.append("\t" + part + "\n"));
    }
    return file.toString();
  }

  /** In debug mode it stays in the foreground and runs the ipvsadm of its directory. */
  private static void startLdirectord(LabHost host) {
    host.write("ha.d/reference/ldirectord.cf", "rw-r--r--", services() + LAST);
    host.write("ha.d/reference/ipvsadm", "rwxr-xr-x", IPVSADM);
    host.write("ha.d/reference/checked", "rwxr-xr-x", "#!/bin/sh\n: >/var/log/checked\n");
    host.runInBackground(
        "ldirectord",
        "sh",
        "-c",
        "cd /etc/ha.d/reference && exec ldirectord -d \"$PWD/ldirectord.cf\" start");
  }

  private static String verdicts(IntPredicate in) {
    return IntStream.range(0, CASES.size())
        .mapToObj(i -> (in.test(i) ? "IN  " : "OUT ") + CASES.get(i))
        .collect(Collectors.joining("\n"));
  }

  private static boolean inLdirectord(LabHost host, int index) {
    String protocol = CASES.get(index).contains("=udp") ? "UDP" : "TCP";
    return !host.read("ha.d/reference/" + protocol + "-203.0.113.1:" + (FIRST_PORT + index))
        .isEmpty();
  }

  private static boolean inView(String view, int index) {
    return view.lines()
        .dropWhile(line -> !line.startsWith("203.0.113.1:" + (FIRST_PORT + index) + " "))
        .skip(1)
        .findFirst()
        .orElseThrow()
        .matches(".* weight 1 +in .*");
  }
}
