package heartbeat4j.migrate.syntax;

import heartbeat4j.config.syntax.PlainText;

import java.util.ArrayList;
import java.util.List;

/**
 * Normalises text saved on Windows or pasted from a web page into plain lines. As in all
 * configuration files, characters stand for single bytes.
 */
public final class TextNormalizer {
    private static final String NO_BREAK_SPACE = "\u00c2\u00a0";

    private TextNormalizer() {}

    public static List<SourceLine> lines(String file, String bytes) {
        String text = PlainText.normalize(bytes).replace(NO_BREAK_SPACE, "  ");
        List<SourceLine> lines = new ArrayList<>();
        String[] all = text.split("\r\n|\n|\r", -1);
        int count = all[all.length - 1].isEmpty() ? all.length - 1 : all.length;
        for (int i = 0; i < count; i++) {
            lines.add(new SourceLine(file, i + 1, 1, all[i], false));
        }
        return lines;
    }
}
