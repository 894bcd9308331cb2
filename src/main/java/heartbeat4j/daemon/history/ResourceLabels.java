package heartbeat4j.daemon.history;

import heartbeat4j.protocol.model.Passwords;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Names for resources and groups that omit their arguments, which can hold passwords. */
public final class ResourceLabels {
  private static final int TAG_BYTES = 4;

  /** Created on first use. */
  private static final class RandomSalt {
    private static final byte[] BYTES = new byte[16];

    static {
      new SecureRandom().nextBytes(BYTES);
    }
  }

  private ResourceLabels() {}

  /** A virtual IP as written; for any other resource the name of its script. */
  public static String labelWithoutArguments(String text) {
    if (!isParsableAsResource(text)) {
      return text;
    }
    Resource resource = Resource.parse(text);
    return AddressArgument.of(resource).isPresent() ? text : resource.script();
  }

  /**
   * Adds a tag that keeps resources with the same script distinct. For a configured resource it is
   * salted with all resources, so only a reader who knows the whole of haresources can compute it.
   * Labelled passwords are left out, because any user may read the rest. Other tags are salted at
   * random, so that nobody can test a guess at a former password.
   */
  static UnaryOperator<String> hashSuffixLabeler(List<Group> groups) {
    SortedSet<String> configured = new TreeSet<>();
    resourceTexts(groups).forEach(it -> configured.add(Passwords.mask(it)));
    byte[] shared = saltedSha256(new byte[0], String.join(" ", configured));
    return text -> {
      String plain = labelWithoutArguments(text);
      if (plain.equals(text)) {
        return text;
      }
      String masked = Passwords.mask(text);
      byte[] salt = configured.contains(masked) ? shared : RandomSalt.BYTES;
      return plain + "#" + HexFormat.of().formatHex(saltedSha256(salt, masked), 0, TAG_BYTES);
    };
  }

  /** Removes the tag of {@link #hashSuffixLabeler}, with which a password could be guessed. */
  public static String withoutTag(String label) {
    return label.replaceFirst("#[0-9a-f]{" + 2 * TAG_BYTES + "}$", "");
  }

  /**
   * Reverses {@link #hashSuffixLabeler} for the resources of these groups, unless a label is
   * ambiguous.
   */
  static UnaryOperator<String> labelResolver(List<Group> groups) {
    UnaryOperator<String> labels = hashSuffixLabeler(groups);
    Map<String, String> names = new HashMap<>();
    for (String text : resourceTexts(groups)) {
      String label = labels.apply(text);
      names.merge(label, text, (_, _) -> label);
    }
    return label -> names.getOrDefault(label, label);
  }

  private static SortedSet<String> resourceTexts(List<Group> groups) {
    return groups.stream()
        .flatMap(group -> group.resources().stream())
        .map(resource -> HistoryEvent.boundedLine(resource.text()))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static byte[] saltedSha256(byte[] salt, String text) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      digest.update(salt);
      return digest.digest(text.getBytes(StandardCharsets.UTF_8));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM lacks SHA-256", e);
    }
  }

  static boolean isParsableAsResource(String text) {
    return !text.replace(":", "").isEmpty();
  }
}
