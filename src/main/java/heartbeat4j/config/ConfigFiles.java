package heartbeat4j.config;

import heartbeat4j.config.hacf.ConfigDraft;
import heartbeat4j.config.hacf.CrossChecks;
import heartbeat4j.config.hacf.HaCfParser;
import heartbeat4j.config.hacf.HealthTargets;
import heartbeat4j.config.haresources.HaResourcesParser;
import heartbeat4j.config.host.SafeFiles;
import heartbeat4j.config.model.AuthKeys;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.HostFacts;
import heartbeat4j.config.model.HostFacts.Entry;
import heartbeat4j.config.syntax.PlainText;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.policy.ResourceTimeout;
import heartbeat4j.core.resource.Group;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.diagnostics.Problems.Place;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The texts of the three configuration files, one character for each byte; absent when there is no
 * such file.
 */
public record ConfigFiles(
        Optional<String> haCf, Optional<String> authkeys, Optional<String> haresources) {
    public static final String HA_CF = "ha.cf";
    public static final String AUTHKEYS = "authkeys";
    public static final String HARESOURCES = "haresources";

    /** Larger files are refused: they are not configuration. */
    public static final int BYTES_MAX = 1 << 20;

    private static final int READABLE_BY_OTHERS = 0044;
    private static final int WRITABLE_BY_OTHERS = 0022;
    private static final int PERMISSIONS = 07777;

    /** Bytes as {@link ConfigFiles} wants them. */
    public static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** Judges all files in one run and reports every problem of all of them. */
    public ConfigResult check(HostFacts surroundings) {
        Problems problems = new Problems();
        ConfigDraft draft =
                new ConfigDraft(HA_CF, surroundings, problems, selfOf(surroundings, problems));
        present(problems, HA_CF, haCf).ifPresent(text -> HaCfParser.parse(draft, text));
        if (haCf.isPresent()) {
            CrossChecks.run(draft);
        }
        haCf.ifPresent(_ -> rights(problems, surroundings, HA_CF));
        haresources.ifPresent(_ -> rights(problems, surroundings, HARESOURCES));
        Optional<AuthKeys> keys = keys(problems, surroundings);
        List<Group> groups =
                present(problems, HARESOURCES, haresources)
                        .map(text -> HaResourcesParser.parse(HARESOURCES, text, draft))
                        .orElse(List.of());
        count(draft, groups.size(), problems.at(HARESOURCES, 0));
        HealthConfig health = HealthConfig.NONE;
        List<ResourceTimeout> timeouts = List.of();
        // Names cannot be judged by a haresources that is itself wrong.
        if (!problems.failed(HARESOURCES)) {
            HealthTargets targets = new HealthTargets(draft, groups);
            health = targets.orders();
            timeouts = draft.timeouts.resolve(targets);
        }
        if (problems.failed() || keys.isEmpty()) {
            return new ConfigResult.Rejected(problems.sorted());
        }
        return new ConfigResult.Accepted(
                ConfigurationFactory.of(draft, keys.get(), groups, health, timeouts),
                problems.sorted());
    }

    /** A heartbeat has room for so many groups; beyond that a group gets no votes. */
    private static void count(ConfigDraft draft, int groups, Problems.Place file) {
        if (groups <= OwnershipReport.WORDS_MAX) {
            return;
        }
        if (draft.nodes.size() > 2) {
            file.warn(
                    "%d groups, but nodes vote on %d at most, and start no others; put"
                            + " several resources into one line",
                    groups, OwnershipReport.WORDS_MAX);
        } else if ("alone".equals(draft.parameters.get("groups_move"))) {
            file.error(
                    "%d groups, but at most %d can move alone; put several resources into one"
                            + " line, or say groups_move together in ha.cf",
                    groups, OwnershipReport.WORDS_MAX);
        }
    }

    private static NodeName selfOf(HostFacts surroundings, Problems problems) {
        String name = ConfigText.lowerCase(surroundings.nodeName());
        if (NodeName.isValid(name)) {
            return new NodeName(name);
        }
        problems.at(HA_CF, 0)
                .error("this host's name %s cannot be a node's name", ConfigText.quoted(name));
        return new NodeName("localhost");
    }

    private static Optional<String> present(Problems problems, String file, Optional<String> text) {
        if (text.isEmpty()) {
            problems.at(file, 0).error("the file is missing or cannot be read; %s", purpose(file));
        } else if (text.get().length() > BYTES_MAX) {
            problems.at(file, 0).error("the file is larger than %d bytes", BYTES_MAX);
            return Optional.empty();
        } else if (!PlainText.of(text.get()).equals(text.get())) {
            problems.at(file, 0)
                    .note(
                            "saved by another system (byte order mark, UTF-16 or old line ends):"
                                    + " read all the same, but Heartbeat 3 would not");
        }
        return text.map(PlainText::of);
    }

    /** Both files name programs that root runs. */
    private static void rights(Problems problems, HostFacts host, String file) {
        SafeFiles.warn(host, problems.at(file, 0), host.folder() + "/" + file, false);
    }

    private static String purpose(String file) {
        return switch (file) {
            case AUTHKEYS -> "it holds the keys with which nodes sign; root must own it, mode 600";
            case HARESOURCES -> "it lists the resources; an empty file means none";
            default -> "it lists the nodes and the links between them";
        };
    }

    private Optional<AuthKeys> keys(Problems problems, HostFacts surroundings) {
        Optional<String> text = present(problems, AUTHKEYS, authkeys);
        if (text.isPresent()) {
            surroundings
                    .authkeys()
                    .ifPresent(file -> rights(problems.at(AUTHKEYS, 0), surroundings, file));
        }
        return text.flatMap(t -> AuthKeysParser.parse(AUTHKEYS, t, problems));
    }

    /** Whoever knows the keys, or can put his own there, commands the cluster. */
    private static void rights(Place place, HostFacts host, Entry file) {
        int mode = file.mode() & PERMISSIONS;
        boolean readable = (mode & READABLE_BY_OTHERS) != 0;
        if (readable || (mode & WRITABLE_BY_OTHERS) != 0) {
            place.error(
                    "others may %s it (mode %o); run \"chmod 600 authkeys\" there",
                    readable ? "read" : "write", mode);
        }
        boolean own = host.user(host.runsAs()).filter(u -> u.id() == file.userId()).isPresent();
        if (file.userId() != 0 && !own) {
            place.error(
                    "it belongs to user %s, who can read and change it; run \"chown root"
                            + " authkeys\" there",
                    ConfigText.visible(file.owner()));
        }
    }

    /** The file names only: the texts hold keys. */
    @Override
    public String toString() {
        return "ConfigFiles[" + HA_CF + ", " + AUTHKEYS + ", " + HARESOURCES + "]";
    }
}
