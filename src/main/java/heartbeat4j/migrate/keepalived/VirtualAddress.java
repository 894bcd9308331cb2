package heartbeat4j.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.syntax.IpAddress;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.Word;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * A virtual IP of a VRRP instance.
 *
 * @param place its position in the input
 * @param device the interface to which it is added
 * @param explicitDevice whether the line names the interface explicitly
 * @param label name of the alias, as {@code eth0:1}; may be absent
 * @param broadcast may be absent
 * @param tracked whether the instance fails with the interface
 */
public record VirtualAddress(
        SourcePosition place,
        IpAddress address,
        int prefix,
        String device,
        boolean explicitDevice,
        Optional<String> label,
        Optional<String> broadcast,
        boolean tracked) {
    /** Options with a value that have no effect visible to clients. */
    private static final List<String> WITH_VALUE = List.of("scope", "peer", "preferred_lft");

    private static final List<String> WITHOUT_VALUE =
            List.of("home", "-nodad", "mngtmpaddr", "noprefixroute", "autojoin", "no_track");

    /**
     * Reads a line of virtual_ipaddress.
     *
     * @param defaultDevice the interface of the instance
     */
    static Optional<VirtualAddress> read(
            Statement line, String defaultDevice, Problems problems, Remarks remarks) {
        Word first = line.consumeAllWords().getFirst();
        String[] parts = first.text().split("/", 2);
        Optional<IpAddress> address = IpAddress.parse(parts[0]);
        int prefixMax = address.isPresent() && address.get().v4() ? 32 : 128;
        int prefix = parts.length == 1 ? prefixMax : parsePrefix(parts[1], prefixMax);
        if (address.isEmpty() || prefix < 0) {
            problems.at(first.place())
                    .error(
                            "expected an address such as 192.0.2.10/24, found %s",
                            ConfigText.quoted(first.text()));
            return Optional.empty();
        }
        Optional<String> device = Optional.empty();
        Optional<String> label = Optional.empty();
        Optional<String> broadcast = Optional.empty();
        Iterator<Word> rest = line.values().iterator();
        while (rest.hasNext()) {
            Word option = rest.next();
            String name = option.text();
            boolean isFlag = WITHOUT_VALUE.contains(name) || name.equals("use_vmac");
            if (!isFlag && !rest.hasNext()) {
                problems.at(option.place())
                        .error(
                                "expected dev, label, brd or scope with a value, found %s",
                                ConfigText.quoted(name));
                break;
            }
            switch (name) {
                case "dev" -> device = Optional.of(rest.next().text());
                case "label" -> label = Optional.of(rest.next().text());
                case "brd", "broadcast" ->
                        broadcast = IpAddress.parse(rest.next().text()).map(IpAddress::text);
                default -> reportAndSkipOption(option, isFlag, rest, problems, remarks);
            }
        }
        return Optional.of(
                new VirtualAddress(
                        line.place(),
                        address.get(),
                        prefix,
                        device.orElse(defaultDevice),
                        device.isPresent(),
                        label,
                        broadcast,
                        !line.textWithoutBlock().contains(" no_track")));
    }

    private static int parsePrefix(String text, int prefixMax) {
        if (!text.matches("\\d{1,3}")) {
            return -1;
        }
        int prefix = Integer.parseInt(text);
        return prefix <= prefixMax ? prefix : -1;
    }

    private static void reportAndSkipOption(
            Word option, boolean isFlag, Iterator<Word> rest, Problems problems, Remarks remarks) {
        if (!isFlag && !WITH_VALUE.contains(option.text())) {
            problems.at(option.place())
                    .error(
                            "expected dev, label, brd or scope, found %s%s",
                            ConfigText.quoted(option.text()),
                            ConfigText.didYouMean(
                                    option.text(), List.of("dev", "label", "brd", "scope")));
            rest.forEachRemaining(_ -> {});
            return;
        }
        String value = isFlag ? "" : rest.next().text();
        if (!value.equals("global")) {
            remarks.reportOmitted(
                    option.place(),
                    "%s: this option of a virtual IP is not supported",
                    option.text());
        }
    }

    /** Whether both have the same options; the instances' interface names may differ by host. */
    public boolean hasSameOptions(VirtualAddress other) {
        boolean sameDevice =
                device.equals(other.device) || (!explicitDevice && !other.explicitDevice);
        return sameDevice
                && prefix == other.prefix
                && label.equals(other.label)
                && broadcast.equals(other.broadcast);
    }

    /** The resource in haresources syntax. */
    public String toResourceText() {
        if (!address.v4()) {
            return "IPv6addr::" + address.text() + "/" + prefix + "/" + device;
        }
        String deviceOrLabel = label.filter(l -> l.startsWith(device + ":")).orElse(device);
        String end = broadcast.map(b -> "/" + b).orElse("");
        return address.text() + "/" + prefix + "/" + deviceOrLabel + end;
    }
}
