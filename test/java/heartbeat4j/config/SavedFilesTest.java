package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.explain.Explanation;
import heartbeat4j.config.model.Configuration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** The three files mean the same whatever program has saved them. */
class SavedFilesTest {
    private static final String HA_CF = "# Büro\n" + Judged.HA_CF;
    private static final String HARESOURCES =
            "primary 198.51.100.50 \\\n httpd\nsecondary 198.51.100.51 Delay::1\n";

    private static final String MARK = "\ufeff";

    /** How programs save a text. */
    private enum Saved {
        PLAIN("", "\n", StandardCharsets.UTF_8),
        WITH_MARK(MARK, "\n", StandardCharsets.UTF_8),
        UTF_16("", "\n", StandardCharsets.UTF_16LE),
        UTF_16_WITH_MARK(MARK, "\n", StandardCharsets.UTF_16LE),
        UTF_16_BIG_ENDIAN("", "\n", StandardCharsets.UTF_16BE),
        UTF_16_BIG_ENDIAN_WITH_MARK(MARK, "\n", StandardCharsets.UTF_16BE),
        DOS("", "\r\n", StandardCharsets.UTF_8),
        NOTEPAD(MARK, "\r\n", StandardCharsets.UTF_16LE),
        MACINTOSH("", "\r", StandardCharsets.UTF_8);

        private final String mark;
        private final String lineEnd;
        private final Charset charset;

        Saved(String mark, String lineEnd, Charset charset) {
            this.mark = mark;
            this.lineEnd = lineEnd;
            this.charset = charset;
        }

        private Optional<String> file(String text) {
            String saved = mark + text.replace("\n", lineEnd);
            return Optional.of(ConfigFiles.text(saved.getBytes(charset)));
        }

        private ConfigResult judged() {
            return new ConfigFiles(file(HA_CF), file(Judged.AUTHKEYS), file(HARESOURCES))
                    .check(new FakeSurroundings());
        }
    }

    @ParameterizedTest
    @EnumSource
    void meaningIsTheSame(Saved saved) {
        Configuration plain = Judged.accepted(Saved.PLAIN.judged());

        ConfigResult checked = saved.judged();

        Configuration read = Judged.accepted(checked);
        assertEquals(Explanation.of(plain), Explanation.of(read));
        assertEquals(plain.groups(), read.groups());
        assertArrayEquals(plain.keys().signingKey().bytes(), read.keys().signingKey().bytes());
        assertEquals(List.of(), Judged.warnings(checked));
    }

    @Test
    void blankOfAWebPageIsNamed() {
        String blank = "\u00c2\u00a0";

        List<String> resources = Judged.warnings(Judged.haresources("primary" + blank + "httpd\n"));
        List<String> keys = Judged.warnings(Judged.authkeys("auth 1\n1" + blank + "sha1 secret\n"));

        String expected = ": warning: the line contains a non-breaking space";
        assertTrue(resources.getFirst().startsWith("haresources:1" + expected), "" + resources);
        assertTrue(keys.getFirst().startsWith("authkeys:2" + expected), "" + keys);
    }
}
