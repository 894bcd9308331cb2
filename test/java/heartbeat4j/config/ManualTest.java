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

/** The manual's directives are those of the daemon. */
class ManualTest {
    private static final Path PAGE = Path.of("src/site/markdown/ha.cf.md");
    private static final Pattern PIECE =
            Pattern.compile("\n```text (ha\\.cf|haresources|authkeys)\n(.*?)```\n", Pattern.DOTALL);
    private static final String BEGIN =
            "<!-- Written by: mvn test -Dtest=ManualTest -Drewrite -->\n";
    private static final String END = "<!-- End of what is written. -->\n";

    @Test
    void compatibilityListsAreThoseOfTheDaemon() throws IOException {
        String page = Files.readString(PAGE);
        int begin = page.indexOf(BEGIN) + BEGIN.length();
        int end = page.indexOf(END);
        assertTrue(begin >= BEGIN.length() && end >= begin, PAGE + " has lost its marks");

        if (System.getProperty("rewrite") != null) {
            Files.writeString(PAGE, page.substring(0, begin) + lists() + page.substring(end));
            return;
        }

        assertEquals(
                lists(),
                page.substring(begin, end),
                PAGE + " is old; repair: mvn test -Dtest=ManualTest -Drewrite");
    }

    @Test
    void everyEffectiveDirectiveHasARowWithAnExample() throws IOException {
        String rows =
                Files.readAllLines(PAGE).stream()
                        .filter(line -> line.startsWith("| `") && line.contains("Example: `"))
                        .collect(Collectors.joining("\n"));

        List<String> missing =
                Stream.concat(names(Directive.Effect.WORKS), names(Directive.Effect.OWN))
                        .filter(
                                name ->
                                        !rows.contains("| `" + name + " ")
                                                && !rows.contains("`" + name + "`"))
                        .toList();

        assertEquals(List.of(), missing);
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

    private static String lists() {
        Stream<String> defaults =
                Directive.all().stream()
                        .flatMap(it -> it.defaultValue().map(value -> it + " " + value).stream());
        return list("Only in heartbeat4j", names(Directive.Effect.OWN))
                + list("Accepted without effect", names(Directive.Effect.NONE))
                + list("Recorded defaults", defaults)
                + "\n";
    }

    private static Stream<String> names(Directive.Effect effect) {
        return Directive.all().stream().filter(it -> it.effect() == effect).map(Directive::keyword);
    }

    private static String list(String title, Stream<String> items) {
        String text =
                items.sorted().map(item -> "`" + item + "`").collect(Collectors.joining(", "));
        return text.isEmpty() ? "" : "\n**" + title + ":** " + text + ".\n";
    }
}
