package heartbeat4j.linux.database.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.database.cluster.OwnerFiles;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads pg_hba.conf or pg_ident.conf, with all files that it names, as the server does. */
public final class AccessFile {
  /** The server refuses deeper includes; here they are ignored. */
  private static final int DEPTH_MAX = 10;

  /** Reading more fails. */
  private static final int BYTES_MAX = 4 << 20;

  private static final int READS_MAX = 10_000;

  /** A word before any comment, and the comma that continues its list. */
  private static final Pattern WORD =
      Pattern.compile("\\G[ \t\r,]*+((?:\"[^\"]*+\"?|[^ \t\r,#\"]++)++)(,?)");

  private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"]++|\"\")*+)\"?");

  private final OwnerFiles files;
  private final Path file;
  private final Map<Path, PathStamp> stamps = new LinkedHashMap<>();
  private final Map<Path, SequencedSet<Word>> lists = new HashMap<>();
  private long bytes;
  private int reads;

  /** A word that begins with a quotation mark is no keyword, group or file name. */
  record Word(String text, boolean quoted) {
    @Override
    public String toString() {
      return quoted || text.matches(".*[\\s,#\"].*")
          ? '"' + text.replace("\"", "\"\"") + '"'
          : text;
    }
  }

  public AccessFile(OwnerFiles files, Path file) {
    this.files = files;
    this.file = file;
  }

  /** This file, and all files and directories that it names, whether or not they exist. */
  public List<PathStamp> findFiles() throws IOException {
    read(file, 0, _ -> {});
    return List.copyOf(stamps.values());
  }

  /** Takes the text for that of this file, and passes on the fields of each rule. None is empty. */
  void parse(String text, Consumer<List<SequencedSet<Word>>> rules) throws IOException {
    parse(file, text, 0, rules);
  }

  private void parse(Path path, String text, int depth, Consumer<List<SequencedSet<Word>>> rules)
      throws IOException {
    // A backslash also continues a comment or a quoted word.
    for (String line : text.replaceAll("\\\\\r*(\n|\\z)", "").split("\r*\n", -1)) {
      List<SequencedSet<Word>> fields = split(path, line, depth);
      String directive = fields.size() == 2 ? fields.getFirst().getFirst().text : "";
      if (directive.equals("include") || directive.equals("include_if_exists")) {
        read(resolve(path, fields.getLast().getFirst().text), depth + 1, rules);
      } else if (directive.equals("include_dir")) {
        Path directory = resolve(path, fields.getLast().getFirst().text);
        stamps.putIfAbsent(directory, PathStamp.of(directory));
        for (Path entry : PostgresqlConfig.listIncludedDirectory(files, directory)) {
          read(entry, depth + 1, rules);
        }
      } else if (!fields.isEmpty()) {
        rules.accept(fields);
      }
    }
  }

  private List<SequencedSet<Word>> split(Path path, String line, int depth) throws IOException {
    List<SequencedSet<Word>> fields = new ArrayList<>();
    boolean continued = false;
    for (Matcher word = WORD.matcher(line); word.find(); continued = !word.group(2).isEmpty()) {
      if (!continued) {
        fields.add(new LinkedHashSet<>());
      }
      String text =
          QUOTED
              .matcher(word.group(1))
              .replaceAll(it -> Matcher.quoteReplacement(it.group(1).replace("\"\"", "\"")));
      boolean quoted = word.group(1).startsWith("\"");
      if (!quoted && text.startsWith("@") && text.length() > 1) {
        fields.getLast().addAll(readList(resolve(path, text.substring(1)), depth + 1));
      } else {
        fields.getLast().add(new Word(text, quoted));
      }
    }
    fields.removeIf(SequencedSet::isEmpty);
    return fields;
  }

  private SequencedSet<Word> readList(Path path, int depth) throws IOException {
    SequencedSet<Word> words = new LinkedHashSet<>();
    if (lists.putIfAbsent(path, words) == null) {
      read(path, depth, fields -> fields.forEach(words::addAll));
    }
    return lists.get(path);
  }

  private static Path resolve(Path from, String name) throws IOException {
    try {
      return from.resolveSibling(new String(name.getBytes(ISO_8859_1), UTF_8)).normalize();
    } catch (InvalidPathException e) {
      throw new IOException(from + " has an invalid file name", e);
    }
  }

  private void read(Path path, int depth, Consumer<List<SequencedSet<Word>>> rules)
      throws IOException {
    try {
      stamps.putIfAbsent(path, PathStamp.of(path));
      String text = depth > DEPTH_MAX ? "" : files.read(path).orElse("");
      bytes += text.length();
      if (bytes > BYTES_MAX || ++reads > READS_MAX) {
        throw new IOException(
            "with %s, %s exceeds %d MiB or %d files"
                .formatted(path, file, BYTES_MAX >> 20, READS_MAX));
      }
      parse(path, text, depth, rules);
    } catch (AccessDeniedException _) {
      // The server cannot read it either, and then loads none of the rules.
    }
  }
}
