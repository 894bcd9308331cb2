package heartbeat4j.config.syntax;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Normalises text saved by Windows and classic Mac OS programs into plain lines. As in all
 * configuration files, characters stand for single bytes.
 */
public final class PlainText {
    private static final String MARK = "\u00ef\u00bb\u00bf";
    private static final String MARK_LITTLE_ENDIAN = "\u00ff\u00fe";
    private static final String MARK_BIG_ENDIAN = "\u00fe\u00ff";

    private PlainText() {}

    /** Returns text that is already plain unchanged. */
    public static String of(String bytes) {
        String text = decoded(bytes);
        return text.indexOf('\n') < 0 ? text.replace('\r', '\n') : text;
    }

    private static String decoded(String bytes) {
        if (bytes.startsWith(MARK)) {
            return bytes.substring(MARK.length());
        } else if (bytes.startsWith(MARK_LITTLE_ENDIAN)) {
            return decoded(bytes.substring(2), StandardCharsets.UTF_16LE);
        } else if (bytes.startsWith(MARK_BIG_ENDIAN)) {
            return decoded(bytes.substring(2), StandardCharsets.UTF_16BE);
        } else if (alternates(bytes, 0)) {
            return decoded(bytes, StandardCharsets.UTF_16LE);
        } else if (alternates(bytes, 1)) {
            return decoded(bytes, StandardCharsets.UTF_16BE);
        }
        return bytes;
    }

    /** Detects UTF-16 without a byte order mark: every other one of the first four bytes is 0. */
    private static boolean alternates(String bytes, int at) {
        return bytes.length() >= 4
                && bytes.charAt(at) != 0
                && bytes.charAt(at + 2) != 0
                && bytes.charAt(1 - at) == 0
                && bytes.charAt(3 - at) == 0;
    }

    private static String decoded(String bytes, Charset charset) {
        String text = new String(bytes.getBytes(StandardCharsets.ISO_8859_1), charset);
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }
}
