package heartbeat4j.tools.agent;

import heartbeat4j.config.model.ConfigText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Queries the state of systemd units. */
interface Systemctl {
  Unit show(String name);

  /** On a host without systemd, no unit is loaded. */
  static Systemctl ofThisHost() {
    if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
      return name -> new Unit(name, "");
    }
    return name ->
        new Unit(
            name, HostProgram.query(Map.of(), List.of("systemctl", "show", "--", name)).output());
  }

  /** A unit and the output of {@code systemctl show}. */
  record Unit(String name, String properties) {
    boolean isLoaded() {
      return value("LoadState").equals("loaded");
    }

    boolean isMasked() {
      return value("LoadState").equals("masked");
    }

    /** Also while it starts or stops. */
    boolean isActive() {
      return !List.of("", "inactive", "failed").contains(value("ActiveState"));
    }

    boolean isEnabled() {
      return value("UnitFileState").equals("enabled");
    }

    /** Whether systemd has derived it from an init script or from fstab. */
    boolean isGenerated() {
      return value("UnitFileState").equals("generated");
    }

    /** Such a unit is never active. */
    boolean runsOnce() {
      return value("Type").equals("oneshot") && value("RemainAfterExit").equals("no");
    }

    /** The units that a property lists. systemctl quotes escaped names. */
    List<String> related(String property) {
      return ConfigText.splitWords(value(property).replace("\"", "").replace("\\\\", "\\"));
    }

    private String value(String property) {
      return properties
          .lines()
          .filter(it -> it.startsWith(property + "="))
          .map(it -> it.substring(property.length() + 1))
          .findFirst()
          .orElse("");
    }
  }
}
