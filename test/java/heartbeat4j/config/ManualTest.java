package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HostFacts;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The manual's table of directives is the one that the daemon uses. */
class ManualTest {
    private static final Path PAGE = Path.of("src/site/markdown/directives.md");
    private static final Pattern PIECE =
            Pattern.compile("\n```text (ha\\.cf|haresources|authkeys)\n(.*?)```\n", Pattern.DOTALL);
    private static final String BEGIN =
            "<!-- Written by: mvn test -Dtest=ManualTest -Drewrite -->\n";
    private static final String END = "<!-- End of what is written. -->\n";

    @Test
    void tableOfDirectivesIsThatOfTheDaemon() throws IOException {
        String page = Files.readString(PAGE);
        int begin = page.indexOf(BEGIN) + BEGIN.length();
        int end = page.indexOf(END);
        assertTrue(begin >= BEGIN.length() && end >= begin, PAGE + " has lost its marks");

        if (System.getProperty("rewrite") != null) {
            Files.writeString(PAGE, page.substring(0, begin) + table() + page.substring(end));
            return;
        }

        assertEquals(
                table(),
                page.substring(begin, end),
                PAGE + " is old; repair: mvn test -Dtest=ManualTest -Drewrite");
    }

    /** Blocks that begin with "```text ha.cf" are lines that a reader may add to his file. */
    @Test
    void everyPieceOfAConfigurationIsValid() throws IOException {
        FakeSurroundings host = new FakeSurroundings();
        host.scripts.addAll(List.of("web", "mail"));
        host.files.put("/etc/ha.d/ipmi", HostFacts.FileKind.PLAIN);
        for (String program : List.of("/usr/local/sbin/on-master", "/usr/local/sbin/disk-guard")) {
            host.files.put(program, HostFacts.FileKind.EXECUTABLE);
        }
        List<String> wrong = new ArrayList<>();
        int pieces = 0;
        for (Path page : pages()) {
            Matcher piece = PIECE.matcher(Files.readString(page));
            while (piece.find()) {
                pieces++;
                ConfigResult checked = judge(piece.group(1), piece.group(2), host);
                Judged.errors(checked).forEach(error -> wrong.add(page + ": " + error));
            }
        }

        assertEquals(List.of(), wrong);
        assertTrue(pieces >= 10, pieces + " pieces");
    }

    private static ConfigResult judge(String file, String text, HostFacts host) {
        String nodes = Judged.HA_CF + "node alice bob\n";
        return switch (file) {
            case "authkeys" -> Judged.authkeys(text);
            case "haresources" -> Judged.all(nodes, host, text);
            default -> Judged.all(Judged.HA_CF + text, host, "primary 192.0.2.9 nginx\n");
        };
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.list(PAGE.getParent())) {
            return files.sorted().toList();
        }
    }

    private static String table() {
        String head =
                """

                | Directive | Arguments | Recorded default | Description | Support |
                | --- | --- | --- | --- | --- |
                """;
        return Directive.all().stream()
                .map(ManualTest::row)
                .collect(Collectors.joining("", head, "\n"));
    }

    private static String row(Directive directive) {
        List<String> cells =
                List.of(
                        "`" + directive.name() + "`",
                        "`" + directive.grammar() + "`",
                        directive.initial().map(value -> "`" + value + "`").orElse(""),
                        directive.help(),
                        here(directive));
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String here(Directive directive) {
        return switch (directive.effect()) {
            case WORKS -> "supported";
            case LATER -> "**not implemented**";
            case NONE -> "no effect";
            case OWN -> "heartbeat4j only";
        };
    }
}
