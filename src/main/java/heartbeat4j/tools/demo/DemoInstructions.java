package heartbeat4j.tools.demo;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;

/** Prints how to use the hosts that "ha demo --keep" leaves running. */
final class DemoInstructions {
  private DemoInstructions() {}

  static void print(PrintWriter out, DemoHosts hosts, boolean userNamespace) throws IOException {
    String root = hosts.environment().get("LAB_ROOT");
    String prefix = userNamespace ? nsenterPrefix(hosts) : "";
    out.println();
    out.println("The hosts are still running. Try these commands:");
    out.println(
        "  demo() { %senv LAB=%s LAB_ROOT=%s bash %s \"$@\"; }"
            .formatted(prefix, DemoHosts.LAB, root, hosts.script()));
    out.println("  demo run primary cl_status rscstatus     # any command on a host");
    out.println("  demo run primary hb_standby              # a planned move");
    out.println("  demo power_cut primary; demo power_on primary");
    out.println("  demo cut primary; demo heal primary      # the cable of eth0");
    out.println("  demo run switch ping " + DemoHosts.VIP + "     # the client");
    out.println("  demo help                                # list all commands");
    out.println("  demo down                                # remove them");
  }

  /** Without root the hosts run in a user namespace, which must be entered first. */
  private static String nsenterPrefix(DemoHosts hosts) throws IOException {
    String pid = Files.readString(hosts.hostDirectory("switch").resolve("init")).split(" ")[0];
    return "nsenter -U --preserve-credentials -t " + pid + " ";
  }
}
