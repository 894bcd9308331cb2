package heartbeat4j.tools.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;

/** Prints how to use the hosts that "ha demo --keep" leaves running. */
final class DemoInstructions {
  private DemoInstructions() {}

  static void print(PrintWriter out, DemoHosts hosts, boolean userNamespace) throws IOException {
    String root = hosts.environment().get("LAB_ROOT");
    String javaHome = hosts.environment().get("JAVA_HOME");
    String prefix = userNamespace ? nsenterPrefix(hosts) : "";
    out.println();
    out.println("The hosts are still running. Try these commands:");
    out.println(
        "  demo() { %senv LAB=%s LAB_ROOT=%s JAVA_HOME=%s bash %s \"$@\"; }"
            .formatted(prefix, DemoHosts.LAB, root, javaHome, hosts.script()));
    out.println("  demo run alice ha status                 # any command on a host");
    out.println("  demo run alice ha standby --wait         # a planned move; ha online ends it");
    out.println("  demo power_cut alice; demo power_on alice");
    out.println("  demo cut alice; demo heal alice          # the cable of eth0");
    out.println("  demo run switch ping " + DemoHosts.VIP + "      # the client");
    out.println("  demo help                                # list all commands");
    out.println("  demo down                                # remove them");
  }

  /** Without root the hosts run in a user namespace, which must be entered first. */
  private static String nsenterPrefix(DemoHosts hosts) throws IOException {
    String pid = Files.readString(hosts.hostDirectory("switch").resolve("init")).split(" ")[0];
    return "nsenter -U --preserve-credentials -t " + pid + " ";
  }
}
