package heartbeat4j.daemon;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.protocol.model.Notice.Level;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;

/** Handles an operator's reload command, and logs it with the lines that Heartbeat uses. */
final class ReloadCommandHandler {
  private final DaemonContext context;
  private final ConfigReloader reloader;
  private Optional<FileTime> lastModified;

  ReloadCommandHandler(DaemonContext context, ConfigReloader reloader) {
    this.context = context;
    this.reloader = reloader;
    lastModified = haCfModifiedTime();
  }

  private Optional<FileTime> haCfModifiedTime() {
    Path file = context.options().paths().configuration().resolve(ConfigFiles.HA_CF);
    try {
      return Optional.of(Files.getLastModifiedTime(file));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  void handle(PendingRequest pending) {
    long pid = ProcessHandle.current().pid();
    context.log(Level.INFO, "Signalling heartbeat pid %d to reread config files".formatted(pid));
    reloader.reload(
        pending::tryBegin,
        answer -> {
          if (answer instanceof ControlAnswer.Ok) {
            logReloaded();
          }
          pending.reply(answer);
        });
  }

  /** On the loop's thread. */
  private void logReloaded() {
    Optional<FileTime> modified = haCfModifiedTime();
    context.log(
        Level.INFO,
        modified.equals(lastModified)
            ? "Rereading authentication file."
            : "Applied the changed ha.cf without a heartbeat restart exec");
    lastModified = modified;
  }
}
