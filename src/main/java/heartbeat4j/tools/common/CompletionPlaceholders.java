package heartbeat4j.tools.common;

import java.util.Iterator;
import java.util.List;

/**
 * Placeholders in picocli's completion script for names that only the running cluster knows; the
 * build replaces each with a query.
 */
public final class CompletionPlaceholders {
  private CompletionPlaceholders() {}

  /** For a parameter that names a group. */
  public record Groups() implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return List.of("@groups@").iterator();
    }
  }

  /** For a parameter that names a node. */
  public record Nodes() implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return List.of("@nodes@").iterator();
    }
  }

  /** For a parameter that names a node that can run groups. */
  public record Owners() implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return List.of("@owners@").iterator();
    }
  }

  /** For a parameter that names a group or a node. */
  public record Both() implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return List.of("@groups@ @nodes@").iterator();
    }
  }
}
