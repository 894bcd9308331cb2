package heartbeat4j.tools.migrate;

import heartbeat4j.config.diagnostics.SourcePosition;
import heartbeat4j.tools.migrate.KeepalivedImport.Input;
import heartbeat4j.tools.migrate.keepalived.Accounts;
import heartbeat4j.tools.migrate.syntax.ImportCoverage;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One configuration of another program, as it is imported: a file, or one for each host.
 *
 * @param files texts by their paths; those that are included too
 */
record SourceFiles(String name, List<String> hosts, Map<String, String> files) {
  private static final Path DIRECTORY = Path.of("test/config/sources");

  private static final Pattern WORD =
      Pattern.compile(
          "(?:\"(?:\\\\.|[^\"\\\\])*\"|'[^']*'|\\$\\{\\w*\\}" + "|[^\\s{}\"'\u00ef\u00bb\u00bf])+");

  private static final Pattern COMMENT = Pattern.compile("(?s)^((?:\"[^\"]*\"|[^\"#!])*)[#!].*");

  /**
   * A token of a source file.
   *
   * @param start its offset in the text of the file
   * @param line its line, without the comment and surrounding whitespace
   */
  record Word(SourcePosition place, int start, String text, String line) {
    /** Returns other plausible values for this token. */
    List<String> replacements() {
      List<String> others = new ArrayList<>();
      if (text.matches("-?\\d+")) {
        int number = Integer.parseInt(text);
        others.addAll(List.of("" + (number + 1), "1", "254", "" + (number + 1000)));
      } else if (text.matches(".*\\d(/\\d+)?")) {
        others.add(text.replaceFirst("\\d(?=(/\\d+)?$)", "3"));
        others.add(text.replaceFirst("\\d(?=(/\\d+)?$)", "4"));
      }
      String other = REPLACEMENTS.get(text);
      others.add(other == null ? text.replaceFirst("([\"']?)$", "x$1") : other);
      return others;
    }
  }

  private static final Map<String, String> REPLACEMENTS =
      Map.ofEntries(
          Map.entry("MASTER", "BACKUP"),
          Map.entry("BACKUP", "MASTER"),
          Map.entry("NAT", "DR"),
          Map.entry("DR", "NAT"),
          Map.entry("TUN", "DR"),
          Map.entry("TCP", "UDP"),
          Map.entry("UDP", "TCP"),
          Map.entry("off", "on"),
          Map.entry("true", "false"),
          Map.entry("false", "true"));

  static List<SourceFiles> all() {
    Map<String, String> texts = new TreeMap<>();
    try (Stream<Path> walk = Files.walk(DIRECTORY)) {
      for (Path file : walk.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        texts.put(DIRECTORY.relativize(file).toString(), text);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<SourceFiles> all = new ArrayList<>();
    for (String file : texts.keySet()) {
      if (file.startsWith("pairs/")) {
        String name = file.replaceFirst("\\..*", "");
        List<String> hosts = texts.keySet().stream().filter(f -> f.startsWith(name + ".")).toList();
        if (hosts.getFirst().equals(file)) {
          all.add(of(name, hosts, texts));
        }
      } else if (!file.startsWith("conf.d/")) {
        all.add(of(file, List.of(file), texts));
      }
    }
    return all;
  }

  private static SourceFiles of(String name, List<String> hosts, Map<String, String> texts) {
    Map<String, String> files = new TreeMap<>();
    texts.forEach((file, text) -> {
      boolean included = name.startsWith("include") && file.startsWith("conf.d/");
      if (hosts.contains(file) || included) {
        files.put(file, text);
      }
    });
    return new SourceFiles(name, hosts, files);
  }

  boolean isLdirectord() {
    return name.endsWith(".cf");
  }

  ImportResult runImport(ImportCoverage coverage) {
    if (isLdirectord()) {
      return LdirectordImport.run(name, files.get(name));
    }
    List<Input> inputs = new ArrayList<>();
    for (String file : hosts) {
      String node = hosts.size() == 1 ? "alice" : file.split("\\.")[1];
      inputs.add(new Input(node, file, files.get(file)));
    }
    List<String> peers = hosts.size() == 1 ? List.of("bob", "carol") : List.of();
    return KeepalivedImport.run(
        inputs,
        peers,
        Map.of(),
        this::resolveInclude,
        Accounts.ONLY_ROOT,
        "00".repeat(32),
        coverage);
  }

  private List<IncludeResolver.Source> resolveInclude(String pattern, String from) {
    int slash = from.lastIndexOf('/');
    String full = (slash < 0 ? "" : from.substring(0, slash + 1)) + pattern;
    Pattern glob = Pattern.compile(full.replace(".", "\\.").replace("*", "[^/]*"));
    return files.entrySet().stream()
        .filter(file -> glob.matcher(file.getKey()).matches())
        .map(file -> new IncludeResolver.Source(file.getKey(), file.getValue()))
        .toList();
  }

  /** Returns all tokens outside comments, without using the product's tokenizer. */
  List<Word> words() {
    List<Word> words = new ArrayList<>();
    files.forEach((file, text) -> {
      int start = 0;
      int number = 1;
      for (String line : text.split("\n", -1)) {
        String plain = COMMENT.matcher(line).replaceFirst("$1");
        Matcher word = WORD.matcher(plain);
        while (word.find()) {
          if (word.group().equals("=")) {
            continue;
          }
          int mark = line.startsWith("\u00ef\u00bb\u00bf") ? 3 : 0;
          SourcePosition place = new SourcePosition(file, number, word.start() + 1 - mark);
          int at = start + word.start();
          words.add(new Word(place, at, word.group(), plain.strip()));
        }
        start += line.length() + 1;
        number++;
      }
    });
    return words;
  }

  /** Returns a copy in which the token is replaced. */
  SourceFiles with(Word word, String other) {
    Map<String, String> changed = new TreeMap<>(files);
    changed.computeIfPresent(
        word.place().file(),
        (_, text) ->
            text.substring(0, word.start())
                + other
                + text.substring(word.start() + word.text().length()));
    return new SourceFiles(name, hosts, changed);
  }

  @Override
  public String toString() {
    return name;
  }
}
