package heartbeat4j.cli.cluster;

import heartbeat4j.cli.agent.NodeFile;
import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.model.ConfigText;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Describes the change of one file, without showing secrets. */
final class FileDiff {
    /** Group 1 is the text before a secret, here and in the next two patterns. */
    private static final Pattern SECRET =
            Pattern.compile(
                    "(?i)((?:pass|pwd|secret|token|key|community)[\\w-]{0,30} *[=:]"
                            + " *|--(?:pass|token|secret)\\S* +|Bearer +)"
                            + "(?:\"[^\"]*\"|'[^']*'|\\S+)");

    private static final Pattern URL_PASSWORD = Pattern.compile("(://[^/:\\s]*:)\\S+(?=@)");

    private static final Pattern STONITH_PARAMETERS =
            Pattern.compile("(stonith_host +\\S+ +\\S+ +).+");

    private FileDiff() {}

    static String describe(String name, NodeFile before, NodeFile after) {
        String title = ConfigText.printable(name);
        if (!before.exists()) {
            return title + " is new";
        }
        StringJoiner text = new StringJoiner("\n  ").add(title + " changes");
        if (!before.toString().equals(after.toString())) {
            text.add("from " + before + " to " + after);
        }
        if (before.text().equals(after.text())) {
            return text.toString();
        }
        if (isHidden(name, before) || isHidden(name, after)) {
            return text.add("(the contents are not shown)").toString();
        }
        changedLines(before.text().lines().toList(), after.text().lines().toList())
                .forEach(text::add);
        return text.toString();
    }

    private static boolean isHidden(String name, NodeFile file) {
        boolean isPrivate =
                file.mode().matches(".{6}-..") && !ClusterNode.THREE_FILES.contains(name);
        return isPrivate
                || name.equals(ConfigFiles.AUTHKEYS)
                || name.contains("token")
                || file.text().contains("\0");
    }

    /** At each difference, skips ahead in the file in which the other's line recurs sooner. */
    private static List<String> changedLines(List<String> before, List<String> after) {
        List<String> lines = new ArrayList<>();
        int from = 0;
        int to = 0;
        while (from < before.size() || to < after.size()) {
            int added =
                    from < before.size()
                            ? after.subList(to, after.size()).indexOf(before.get(from))
                            : 1;
            int removed =
                    to < after.size()
                            ? before.subList(from, before.size()).indexOf(after.get(to))
                            : 1;
            if (added == 0) {
                from++;
                to++;
            } else if (added < 0 || (removed > 0 && removed < added)) {
                lines.add("- " + display(before.get(from++)));
            } else {
                lines.add("+ " + display(after.get(to++)));
            }
        }
        return lines;
    }

    private static String display(String line) {
        String shown = line.replace('\t', ' ');
        for (Pattern secret : List.of(SECRET, URL_PASSWORD, STONITH_PARAMETERS)) {
            shown = secret.matcher(shown).replaceAll("$1***");
        }
        return ConfigText.printable(shown);
    }
}
