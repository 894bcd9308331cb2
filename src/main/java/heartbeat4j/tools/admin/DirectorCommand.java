package heartbeat4j.tools.admin;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha director}: shows the load balancer and overrides the weights of real servers. */
@Command(
    name = "director",
    mixinStandardHelpOptions = true,
    description = {
      "Show the load balancer's virtual services, real servers and health checks.",
      "Each node runs its own health checks. drain, weight and ready apply to all nodes."
    },
    subcommands = {
      DirectorCommand.Drain.class,
      DirectorCommand.Weight.class,
      DirectorCommand.Ready.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success; every virtual service has a real server",
      " 1:refused, or no load balancer is running on this node",
      " 2:invalid arguments",
      " 6:a virtual service has no real server, or another problem was reported",
      "12:the daemon did not respond within 5 s"
    })
public final class DirectorCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print the output as one line of JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    DaemonEndpoint daemon =
        ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket());
    ExitCode code =
        RequestSender.handleResult(
            daemon.send(new ControlRequest.Balancer()),
            answer -> {
              String text = String.join("", answer.lines());
              JsonObject view = JsonParser.parseString(text).getAsJsonObject();
              if (json) {
                out.println(text);
              } else {
                printStatus(view, out);
              }
              return isHealthy(view) ? ExitCode.OK : ExitCode.DEGRADED;
            },
            reason -> err.println("ha: " + reason));
    out.flush();
    err.flush();
    return code.number();
  }

  private static boolean isHealthy(JsonObject view) {
    boolean up = readString(view, "trouble").isEmpty() && readStrings(view, "problems").isEmpty();
    for (JsonElement service : view.getAsJsonArray("services")) {
      up &= service.getAsJsonObject().get("up").getAsBoolean();
    }
    return up;
  }

  static void printStatus(JsonObject view, PrintWriter out) {
    for (JsonElement element : view.getAsJsonArray("files")) {
      JsonObject file = element.getAsJsonObject();
      boolean owner = file.get("owner").getAsBoolean();
      out.println(readString(file, "name") + (owner ? ": active here" : ": standby here"));
    }
    if (!readString(view, "trouble").isEmpty()) {
      out.println("kernel update failed: " + readString(view, "trouble"));
    }
    readStrings(view, "problems").forEach(problem -> out.println("problem: " + problem));
    readStrings(view, "notes").forEach(note -> out.println("note: " + note));
    for (JsonElement element : view.getAsJsonArray("services")) {
      JsonObject service = element.getAsJsonObject();
      String fallback = readString(service, "fallback");
      String state =
          service.get("up").getAsBoolean()
              ? ""
              : fallback.isEmpty()
                  ? "  no server: connections are refused"
                  : "  no server: connections go to " + fallback;
      out.println(readString(service, "address") + " " + readString(service, "scheduler") + state);
      for (JsonElement server : service.getAsJsonArray("servers")) {
        out.println(formatServer(server.getAsJsonObject()));
      }
    }
  }

  private static String formatServer(JsonObject server) {
    long millis = server.get("checkedMillis").getAsLong();
    String ago = millis < 0 ? "" : ", %.1f s ago".formatted(millis / 1000.0);
    return "  -> %-24s %-4s weight %-3d %-11s %s%s"
        .formatted(
            readString(server, "address"),
            readString(server, "forward"),
            server.get("weight").getAsInt(),
            readString(server, "state"),
            readString(server, "check"),
            ago)
        .stripTrailing();
  }

  private static String readString(JsonObject object, String name) {
    return object.get(name).getAsString();
  }

  private static List<String> readStrings(JsonObject object, String name) {
    return object.getAsJsonArray(name).asList().stream().map(JsonElement::getAsString).toList();
  }

  /** A subcommand that applies to one real server. */
  abstract static class ServerCommand implements Callable<Integer> {
    @Parameters(paramLabel = "SERVER", description = "Real server: ADDRESS or ADDRESS:PORT.")
    String server;

    @Spec CommandSpec spec;
  }

  /** A subcommand whose effect can expire. */
  abstract static class ExpiringCommand extends ServerCommand {
    @Mixin ExpiryOption expiry;
  }

  /** {@code ha director drain}: no new connections for a server. */
  @Command(
      name = "drain",
      mixinStandardHelpOptions = true,
      description = "Send no new connections to a real server; existing ones continue.")
  static final class Drain extends ExpiringCommand {
    @Override
    public Integer call() {
      return RequestSender.send(spec, OperatorRequest.setWeight(server, 0, expiry.time()));
    }
  }

  /** {@code ha director weight}: overrides the weight of a real server. */
  @Command(
      name = "weight",
      mixinStandardHelpOptions = true,
      description = "Override the configured weight of a real server.")
  static final class Weight extends ExpiringCommand {
    @Parameters(paramLabel = "WEIGHT", description = "From 0 to 65535.")
    private int weight;

    @Override
    public Integer call() {
      return RequestSender.send(spec, OperatorRequest.setWeight(server, weight, expiry.time()));
    }
  }

  /** {@code ha director ready}: ends a drain or weight override. */
  @Command(
      name = "ready",
      mixinStandardHelpOptions = true,
      description = "Restore the configured weight of a real server.")
  static final class Ready extends ServerCommand {
    @Override
    public Integer call() {
      return RequestSender.send(
          spec, OperatorRequest.setWeight(server, ControlRequest.Weigh.CONFIGURED, ""));
    }
  }
}
