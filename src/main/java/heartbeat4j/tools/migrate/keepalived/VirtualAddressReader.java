package heartbeat4j.tools.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.tools.migrate.syntax.IpAddress;
import heartbeat4j.tools.migrate.syntax.Remarks;
import heartbeat4j.tools.migrate.syntax.Statement;
import heartbeat4j.tools.migrate.syntax.StatementValues;
import heartbeat4j.tools.migrate.syntax.Word;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads a line of virtual_ipaddress or virtual_ipaddress_excluded. */
final class VirtualAddressReader {
  private static final List<String> WITH_VALUE =
      List.of("dev", "label", "brd", "broadcast", "scope", "peer", "preferred_lft");

  private static final List<String> UNSUPPORTED_FLAGS =
      List.of("home", "-nodad", "mngtmpaddr", "noprefixroute", "autojoin", "use_vmac");

  private final Statement line;
  private final IpAddress address;
  private final Remarks remarks;
  private int prefix;
  private Optional<String> device = Optional.empty();
  private Optional<String> label = Optional.empty();
  private Optional<String> broadcast = Optional.empty();
  private boolean tracked = true;

  /** Why keepalived ignores the whole line. */
  private Optional<String> defect = Optional.empty();

  private VirtualAddressReader(Statement line, IpAddress address, Remarks remarks) {
    this.line = line;
    this.address = address;
    this.remarks = remarks;
    this.prefix = hostPrefix();
  }

  /**
   * Returns the address; empty if keepalived ignores the line.
   *
   * @param defaultDevice the interface of the instance
   */
  static Optional<VirtualAddress> read(
      Statement line, String defaultDevice, StatementValues values, Remarks remarks) {
    String[] parts = line.consumeAllWords().getFirst().text().split("/", 2);
    Optional<IpAddress> address = IpAddress.parse(parts[0]);
    if (address.isEmpty()) {
      remarks.reportIgnored(line, ConfigText.quoted(parts[0]) + " is not an IP address");
      return Optional.empty();
    }
    VirtualAddressReader reader = new VirtualAddressReader(line, address.get(), remarks);
    if (parts.length > 1) {
      int max = reader.hostPrefix();
      values
          .parseNumber(line, parts[1], 0, max, "the prefix length is " + max)
          .ifPresent(length -> reader.prefix = length);
    }
    reader.readOptions();
    return reader.result(defaultDevice);
  }

  private int hostPrefix() {
    return address.v4() ? 32 : 128;
  }

  private void readOptions() {
    Iterator<String> words = line.values().stream().map(Word::text).iterator();
    while (words.hasNext() && defect.isEmpty()) {
      String option = words.next();
      if (WITH_VALUE.contains(option) && words.hasNext()) {
        readOption(option, words.next());
      } else if (WITH_VALUE.contains(option)) {
        defect = Optional.of(option + " has no value");
      } else if (option.equals("no_track")) {
        tracked = false;
      } else if (UNSUPPORTED_FLAGS.contains(option)) {
        reportUnsupported(option);
      } else {
        String suggestion = ConfigText.didYouMean(option, WITH_VALUE);
        remarks.reportTolerated(
            line.place(),
            "%s after the address is ignored, as in keepalived%s",
            ConfigText.quoted(option),
            suggestion.isEmpty() ? "; an interface needs \"dev\"" : suggestion);
      }
    }
  }

  private void readOption(String option, String value) {
    switch (option) {
      case "dev" -> {
        defect = device.map(_ -> "it has dev twice");
        device = Optional.of(value);
      }
      case "label" -> {
        label = Optional.of(value);
        if (value.length() > VirtualAddress.NAME_BYTES_MAX) {
          defect = Optional.of("the label is too long");
        }
      }
      case "brd", "broadcast" -> readBroadcast(value);
      case "peer" -> {
        if (IpAddress.parse(value).filter(it -> it.v4() == address.v4()).isPresent()) {
          prefix = hostPrefix();
        }
        reportUnsupported(option);
      }
      default -> {
        if (!value.equals("global")) {
          reportUnsupported(option);
        }
      }
    }
  }

  /** "+" stands for the usual broadcast address of the network. */
  private void readBroadcast(String value) {
    broadcast = IpAddress.parse(value).filter(IpAddress::v4).map(IpAddress::text);
    if (!address.v4() || (broadcast.isEmpty() && !value.matches("[+-]"))) {
      defect = Optional.of("its broadcast address is not valid");
    } else if (value.equals("-")) {
      reportUnsupported("brd -");
    }
  }

  private void reportUnsupported(String option) {
    remarks.reportOmitted(line.place(), "%s: this option of a virtual IP is not supported", option);
  }

  private Optional<VirtualAddress> result(String defaultDevice) {
    if (defect.isPresent()) {
      remarks.reportIgnored(line, defect.get());
      return Optional.empty();
    }
    String effectiveDevice = device.orElse(defaultDevice);
    return Optional.of(
        new VirtualAddress(
            line.place(),
            address,
            prefix,
            effectiveDevice,
            device.isPresent(),
            label.filter(it -> isImportableLabel(it, effectiveDevice)),
            broadcast,
            tracked));
  }

  private boolean isImportableLabel(String text, String effectiveDevice) {
    if (!address.v4()) {
      remarks.reportTolerated(
          line.place(),
          "label %s: ignored for an IPv6 address, as in keepalived",
          ConfigText.printable(text));
      return false;
    }
    boolean alias = text.startsWith(effectiveDevice) && text.matches("[^:]+:[\\w.-]+");
    if (alias && text.charAt(effectiveDevice.length()) == ':') {
      return true;
    }
    if (!text.equals(effectiveDevice)) {
      remarks.reportOmitted(
          line.place(),
          "label %s: haresources allows only labels like %s:1; adjust any script that"
              + " finds the address by its label",
          ConfigText.printable(text),
          effectiveDevice);
    }
    return false;
  }
}
