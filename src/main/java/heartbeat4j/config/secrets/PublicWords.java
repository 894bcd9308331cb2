package heartbeat4j.config.secrets;

import heartbeat4j.config.model.ConfigText;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides which arguments stay readable, because a report would be useless without them. */
public final class PublicWords {
  private static final String COMMON =
      """
      active admin all backup check cluster curl directive down echo error exit failed false
      fault grep group heartbeat info is-active lan lanplus localhost master md5 monitor node
      none null off password ping primary reboot reload restart root running secondary sha1
      sha256 sha512 standby start started status stop stopped test true unknown yes
      heartbeat4j keepalived 3306 5432 6379 8080
      """;

  private static final String IPV4 = "\\d{1,3}(?:\\.\\d{1,3}){3}";
  private static final String IPV6 = "(?:\\p{XDigit}{0,4}:){2,7}\\p{XDigit}{0,4}";
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:%s|\\[?%s]?|localhost)(?::\\d{1,5})?(?:/\\d{1,3}(?:/[\\w.:-]{1,15})?)?"
              .formatted(IPV4, IPV6));

  /** A leading slash is not enough, because a key in Base64 can have one. */
  private static final Pattern PATH =
      Pattern.compile(
          "\\d?[<>]*/(?:bin|data|dev|etc|home|lib|mnt|opt|proc|root|run|sbin|srv|sys|tmp"
              + "|usr|var)(?:/[\\w./@+-]*)?");

  private static final Pattern TRIVIAL =
      Pattern.compile(".{0,2}|-?\\d{1,3}(?:ms|[smhd])?|\\d?>&\\d|(?:eth|bond|br)\\d{1,2}");
  private static final Pattern PROSE =
      Pattern.compile("\\p{Punct}*(?:[A-Za-z][a-z]{0,11}|[A-Z]{1,7})?\\p{Punct}*");

  private static final Pattern NODE_LINE = Pattern.compile("(?m)^[ \\t]*+node[ \\t]([^#\\n]*+)");

  /** Not the first word of a line, which may be the rest of a wrapped argument. */
  private static final Pattern SCRIPT = Pattern.compile("(?<=[^\\s:=][ \\t]{1,40})[\\w.@-]++");

  private final Set<String> words = new HashSet<>(ConfigText.splitWords(COMMON));
  private final Set<String> nodes;
  private final Set<String> balancerDirectives;

  public PublicWords(
      Collection<String> nodes, Collection<String> scripts, Collection<String> balancerDirectives) {
    this.balancerDirectives = Set.copyOf(balancerDirectives);
    this.nodes = Set.copyOf(nodes);
    words.addAll(nodes);
    words.addAll(scripts);
  }

  /** Takes the nodes and scripts from the texts of ha.cf and haresources, which may be invalid. */
  public static PublicWords of(String haCf, String haresources) {
    List<String> nodes =
        NODE_LINE
            .matcher(haCf)
            .results()
            .flatMap(it -> ConfigText.splitValues(ConfigText.lowerCase(it.group(1))).stream())
            .toList();
    List<String> scripts =
        SCRIPT
            .matcher(haresources.replaceAll("#.*", ""))
            .results()
            .map(it -> ConfigText.lowerCase(it.group()))
            .toList();
    return new PublicWords(nodes, scripts, List.of());
  }

  /** Whether the word occurs throughout a report, so that masking it would only reveal it. */
  boolean isCommon(String word) {
    return words.contains(ConfigText.lowerCase(word));
  }

  /** As "postgres", the name of a process, begins the script name "postgresql". */
  boolean beginsCommonWord(String word) {
    return words.stream().anyMatch(it -> it.startsWith(word));
  }

  boolean isNode(String word) {
    return nodes.contains(ConfigText.lowerCase(word));
  }

  boolean isBalancerDirective(String word) {
    return balancerDirectives.contains(word);
  }

  boolean isHarmless(String word) {
    return isCommon(word) || isHostOrPath(word) || TRIVIAL.matcher(word).matches();
  }

  boolean isHostOrPath(String word) {
    return isNode(word) || isAddress(word) || PATH.matcher(word).matches();
  }

  static boolean isAddress(String word) {
    return ADDRESS.matcher(word).matches();
  }

  /** Whether the word could be part of an ordinary sentence. */
  static boolean isProse(String word) {
    return PROSE.matcher(word).matches();
  }
}
