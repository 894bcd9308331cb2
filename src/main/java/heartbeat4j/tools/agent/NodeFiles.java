package heartbeat4j.tools.agent;

import heartbeat4j.config.model.Guarantee;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** A node's configuration files. A name is absolute, or relative to the directory of ha.cf. */
public interface NodeFiles {
  /**
   * The verdict of one node on a set of files.
   *
   * @param errors why the daemon would not start or reload
   * @param missing what the node lacks to start a resource, unless its daemon lacks that already
   * @param warningsAboutMissing the warnings that repeat one of these
   * @param loaded false if a reload would change the daemon's nodes, groups or timing
   * @param restarts those of the warnings that ask for a restart; version 4.5.0 omits them
   */
  record Validation(
      List<String> errors,
      List<String> warnings,
      List<String> missing,
      List<String> warningsAboutMissing,
      List<NodeLink> links,
      Optional<Guarantee> guarantee,
      boolean needsMajority,
      boolean loaded,
      List<String> restarts) {
    public Validation {
      restarts = Objects.requireNonNullElse(restarts, List.of());
    }
  }

  /**
   * The files that one installation has replaced.
   *
   * @param time in ISO 8601
   */
  record Backup(String time, Map<String, NodeFile> files) {}

  /** Excludes other commands until the connection closes; false if another holds the lock. */
  boolean tryLock();

  String directory();

  String backupDirectory();

  Map<String, NodeFile> read(List<String> names);

  /** The operator's scripts and parameter files that the configuration names. */
  List<String> namedFiles();

  /** The loaded groups that read this file for the parameters of a resource. */
  List<String> groupsConfiguredBy(String name);

  /** Whether the file was modified after the last {@link #install}; false before the first. */
  boolean wasEditedByHand(String name);

  /** Those of the three files that exist and are not the shipped samples. */
  List<String> configuredFiles();

  /** Validates the configuration as it would be with these files, and changes nothing. */
  Validation validate(Map<String, NodeFile> files);

  /** Replaces files, and keeps a backup. It refuses if the present texts are not the expected. */
  void install(Map<String, NodeFile> expected, Map<String, NodeFile> files);

  /** A caller that reads the history must keep it up to date, with {@link #remember}. */
  FileHistory history();

  /** Replaces or deletes the record of the last change. It adds the named files that it lacks. */
  void remember(Optional<AppliedFiles> applied);

  /** The three files and the named ones, as far as the newest backup has them. */
  Optional<Backup> lastBackup();

  /** Returns a directory like that of ha.cf with these files, which lasts as long as the lock. */
  String preview(Map<String, NodeFile> files);

  /**
   * The directories on the real path of a file.
   *
   * @param templates those that {@link #createDirectories} would create are included
   */
  List<NodeDirectory> directoriesAbove(String name, List<NodeDirectory> templates);

  /** Creates the missing directories above a file, like the templates with the same names. */
  void createDirectories(String name, List<NodeDirectory> templates);
}
