package heartbeat4j.config.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Maps a resource script name of Heartbeat, with its positional arguments, to the OCF agent of the
 * same name in the package resource-agents.
 *
 * @param instance the OCF instance name, with $N for argument N. It is the one that Heartbeat uses,
 *     because agents name their state files after it
 * @param required how many of the parameters must be given
 */
public record AgentAdapter(String type, String instance, int required, List<String> parameters) {
  private static final List<AgentAdapter> ALL =
      List.of(
          of("AudibleAlarm", "", 0, "nodelist"),
          of("Filesystem", "_$1", 2, "device", "directory", "fstype", "options"),
          of("ICP", "_$1", 2, "driveid", "device"),
          of("IPsrcaddr", "", 1, "ipaddress"),
          of("LVM", "", 1, "volgrpname"),
          of("LinuxSCSI", "_$1", 1, "scsi"),
          of("Raid1", "_$1", 2, "raidconf", "raiddev"),
          of("ServeRAID", "_$1", 2, "serveraid", "mergegroup"),
          of("WAS", "", 0, "config"),
          of("WinPopup", "", 0, "hostfile"),
          of("Xinetd", "", 1, "service"),
          of("apache", "_$1", 0, "configfile"),
          of("db2", "_$1", 1, "instance"),
          of("ids", "_$2", 0, "informixdir", "informixserver", "onconfig"),
          of("portblock", "_$1_$2_$3", 3, "protocol", "portno", "action"));

  public AgentAdapter {
    parameters = List.copyOf(parameters);
  }

  private static AgentAdapter of(String type, String suffix, int required, String... parameters) {
    return new AgentAdapter(type, type + suffix, required, List.of(parameters));
  }

  public static List<AgentAdapter> all() {
    return ALL;
  }

  public static Optional<AgentAdapter> named(String script) {
    return ALL.stream().filter(it -> it.type.equals(script)).findFirst();
  }

  /** The arguments for the script {@code OCF}, without the action; empty if these do not fit. */
  public Optional<List<String>> toOcfArguments(List<String> arguments) {
    boolean oneList = type.equals("AudibleAlarm") && !arguments.isEmpty();
    List<String> values = oneList ? List.of(String.join(" ", arguments)) : arguments;
    if (values.size() < required || values.size() > parameters.size()) {
      return Optional.empty();
    }
    List<String> translated =
        new ArrayList<>(List.of("--parameters", type, expandInstanceName(values)));
    for (int i = 0; i < values.size(); i++) {
      boolean port = type.equals("WAS") && values.get(i).matches("[0-9]+");
      translated.add((port ? "port" : parameters.get(i)) + "=" + values.get(i));
    }
    return Optional.of(translated);
  }

  private String expandInstanceName(List<String> values) {
    String name = instance;
    for (int i = 0; i < parameters.size(); i++) {
      name = name.replace("$" + (i + 1), i < values.size() ? values.get(i) : "");
    }
    return name;
  }

  /** The resource's syntax in haresources. */
  public String usage() {
    StringBuilder usage = new StringBuilder(type);
    for (int i = 0; i < parameters.size(); i++) {
      String argument = "::" + parameters.get(i);
      usage.append(i < required ? argument : "[" + argument + "]");
    }
    return usage.toString();
  }
}
