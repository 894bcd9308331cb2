package heartbeat4j.tools;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The examples in the help and the man page of each command. They use the tutorial's cluster. */
public final class CommandExamples {
  /** A line for a shell, and one sentence on its effect. */
  public record Example(String command, String effect) {}

  private static final String SECTION = "examples";

  /** For {@code ha} itself, which would otherwise list the examples of all its commands. */
  private static final String FIRST_STEPS =
      """
      ha status | Find out whether the cluster is healthy, and what to do if it is not.
      ha move --help | Show the options and examples of one command.
      """;

  /** A command has the rows that begin with its name, which includes those of its subcommands. */
  private static final String ALL =
      """
      ha status | Show the verdict, any problems, the nodes and the groups.
      ha status nginx | Show the group of nginx in detail.
      ha explain nginx | Show where nginx runs, and why.
      ha history --since 2h nginx | Show what has happened to nginx in the last two hours.
      ha history --since 10:30 | Show all events since half past ten.
      ha plan --kill alice | Show what would happen if alice lost power.
      ha report --since 2h | Write an archive with the logs of the last two hours.
      ha decode < packets.hex | Print captured packets without verifying their signatures.
      ha version | Check whether the daemon runs the installed version.
      ha move --wait nginx bob | Move the group of nginx to bob, and wait until it runs there.
      ha standby --wait bob | Move all groups off bob before you patch it.
      ha online bob | Let bob run groups again.
      ha maintenance nginx --for 1h | Make the cluster leave the group of nginx alone for an hour.
      ha maintenance --off nginx | Return the group to the cluster.
      ha disable --wait nginx | Stop the group of nginx, and wait until it has stopped.
      ha disable --all --wait | Stop all groups before a planned power-down.
      ha enable --wait nginx | Start the group of nginx again, and wait until it runs.
      ha enable --all | Let all disabled groups start again.
      ha director | Show which real servers get connections.
      ha director drain 192.0.2.7 --for 1h | Send no new connections to this server for an hour.
      ha director weight 192.0.2.7 5 | Give this server the weight 5.
      ha director ready 192.0.2.7 | Return this server to its configured weight.
      ha replica | Show the primary, the replicas and their lag.
      ha replica init postgresql::15/main | Replicate this node's PostgreSQL cluster 15/main.
      ha replica apply | Give the other data nodes this node's PostgreSQL settings.
      ha replica copy | Replace this node's data by a copy of the primary's.
      ha replica accept-loss | Continue with this node's data after the primary is gone for good.
      ha restart | Restart the daemon on this node while its services keep running.
      ha clear nginx | Clear the failures of nginx after you have repaired it.
      ha fence --dry-run bob | Test the fence device of bob without fencing bob.
      ha fence-confirm bob | Take over from bob after you have disconnected its power.
      ha accept-members | Continue with this ha.cf after most members are gone for good.
      ha check | Validate the files in /etc/ha.d.
      ha check --dir new --node bob | Validate the files in the directory "new" for bob.
      ha apply --dry-run | Show what your edit would change.
      ha apply | Copy the edit to all nodes, and load it.
      ha apply --undo | Restore the files from before the last change.
      ha reload | Load files that you have copied to this node yourself.
      ha node add carol --witness | Add carol, which votes but runs no groups.
      ha node remove carol | Stop heartbeat on carol, and remove it.
      ha node replace bob dave | Let the new host dave take the place of bob.
      ha key rotate | Give all nodes a new key.
      ha demo | Watch bob take over from alice.
      ha demo --keep | Leave the two nodes running for your own experiments.
      ha init alice bob --vip 198.51.100.100 --resource nginx | Create a pair that runs nginx.
      ha import alice.conf bob.conf --node alice --node bob -o new | Convert a keepalived pair.
      heartbeat -s | Show whether the daemon is running.
      cl_status nodestatus bob | Print the status of bob, such as active or dead.
      hb_standby --wait all | Hand over all groups, and wait until they have moved.
      hb_takeover local | Take back the groups that prefer this node.
      hb_addnode carol | Add carol.
      hb_delnode carol | Remove carol, which must be dead.
      """;

  private CommandExamples() {}

  public static List<Example> of(CommandSpec command) {
    String name = command.qualifiedName();
    return (name.equals("ha") ? FIRST_STEPS : ALL)
        .lines()
        .filter(row -> row.startsWith(name + " "))
        .map(row -> row.split(" \\| ", 2))
        .map(cells -> new Example(cells[0], cells[1]))
        .toList();
  }

  /** Shows the examples above the exit codes, in the help of the command and its subcommands. */
  static CommandLine addToHelp(CommandLine command) {
    UsageMessageSpec usage = command.getCommandSpec().usageMessage();
    List<String> sections = new ArrayList<>(usage.sectionKeys());
    sections.add(sections.indexOf(UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING), SECTION);
    usage.sectionKeys(sections).sectionMap().put(SECTION, CommandExamples::render);
    command.getSubcommands().values().forEach(CommandExamples::addToHelp);
    return command;
  }

  private static String render(Help help) {
    String text =
        of(help.commandSpec()).stream()
            .map(it -> "  %s\n      %s\n".formatted(it.command(), it.effect()))
            .collect(Collectors.joining());
    return text.isEmpty() ? "" : "\nExamples:\n" + text;
  }
}
