package heartbeat4j.tools.cluster;

import picocli.CommandLine.Command;

/** {@code ha key}: manages the key that signs heartbeats. */
@Command(
    name = "key",
    mixinStandardHelpOptions = true,
    description = "Replace the key in authkeys on all nodes.",
    subcommands = KeyCommand.Rotate.class)
public final class KeyCommand {
  @Command(
      name = "rotate",
      description = {
        "Replace all keys with a new random key, without downtime.",
        "Reaches the nodes with ssh. An interrupted rotation is resumed."
      })
  static final class Rotate extends ClusterCommand {
    @Override
    protected void run(Coordinator coordinator) {
      new KeyRotation(coordinator).run();
    }
  }
}
