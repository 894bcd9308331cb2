package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.ConfigText.Piece;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Directive.Effect;
import heartbeat4j.config.model.Directive.Syntax;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.config.syntax.ValueParser;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses ha.cf line by line into a draft, reporting invalid lines and continuing. */
public final class HaCfParser {
  /** Media of Heartbeat's sources and old releases that no package contains. */
  private static final List<String> MEDIA_NEVER_SHIPPED =
      List.of("hbaping", "rds", "tipc", "ppp-udp", "openais", "normalpoll");

  private static final List<String> KEEPALIVED_KEYWORDS =
      List.of(
          "global_defs",
          "vrrp_instance",
          "vrrp_script",
          "vrrp_sync_group",
          "vrrp_track_process",
          "virtual_ipaddress",
          "virtual_server",
          "nopreempt");

  private static final Pattern CUT_LOGIN =
      Pattern.compile("[^#]*\\burl=[\"']?https?://[^\\s/?#]*+#\\S*@");
  private static final Pattern HOST_AT_END =
      Pattern.compile("url=https?://(?:[^\\s@]*@)?[A-Za-z0-9.-]+(?::\\d*)?$");

  private final ConfigDraft draft;
  private final ValueDirectives valueDirectives;
  private final LineDirectives lineDirectives;

  /** The heartbeat4j extensions for which the compatibility note was already reported. */
  private final Set<Directive> notedExtensions = EnumSet.noneOf(Directive.class);

  private HaCfParser(ConfigDraft draft) {
    this.draft = draft;
    this.valueDirectives = new ValueDirectives(draft);
    this.lineDirectives = new LineDirectives(draft);
  }

  public static void parse(ConfigDraft draft, String text) {
    HaCfParser parser = new HaCfParser(draft);
    ConfigText.splitLines(text).forEach(parser::parseLine);
    parser.applyDefaults();
  }

  private void parseLine(Piece piece) {
    String line =
        ConfigText.withoutLeadingWhitespace(ConfigText.beforeAnyOf("#\r\n", piece.text()));
    if (line.isEmpty()) {
      warnOfIgnoredText(piece);
      return;
    }
    Place place = draft.problems.at(draft.file, piece.line());
    String name = ConfigText.firstWord(line);
    String rest = ConfigText.withoutLeading(" \t\f,", line.substring(name.length()));
    Optional<Directive> directive = Directive.named(name);
    if (piece.overflow()) {
      place.error(
          "longer than %d bytes; the rest would count as a new line. Shorten the line",
          ConfigText.PIECE_BYTES_MAX);
    } else if (directive.isEmpty()) {
      reportUnknownDirective(place, name);
    } else if (directive.get() == Directive.MONITOR && isCutInLogin(piece.text())) {
      reportCutLogin(place, line);
    } else {
      parseDirective(place, directive.get(), rest);
    }
    warnOfIgnoredText(piece);
  }

  private static boolean isCutInLogin(String text) {
    return CUT_LOGIN.matcher(text).lookingAt();
  }

  /**
   * What remains of {@code http://watch:2024#blue@localhost/} is a valid URL of another host.
   * Earlier versions load such a line, but its check would fail and restart a healthy service.
   */
  private static void reportCutLogin(Place place, String line) {
    String text = "monitor: # starts a comment in the URL's password%s; write it as %%23";
    place.markCommentSignReported();
    if (HOST_AT_END.matcher(line).find()) {
      place.warn("%s", text.formatted(", so this line is ignored"));
    } else {
      place.error("%s", text.formatted(""));
    }
  }

  /** Warns about classic Mac OS line ends: the text after a carriage return is ignored. */
  private void warnOfIgnoredText(Piece piece) {
    String code = ConfigText.beforeAnyOf("#", piece.text());
    int end = code.indexOf('\r');
    if (end >= 0 && !ConfigText.withoutLeadingWhitespace(code.substring(end)).isEmpty()) {
      draft
          .problems
          .at(draft.file, piece.line())
          .warn("text after a carriage return is ignored; end lines with a newline");
    }
  }

  private void reportUnknownDirective(Place place, String name) {
    if (MEDIA_NEVER_SHIPPED.contains(name)) {
      place.error("%s is not available; use ucast, bcast or mcast", ConfigText.quoted(name));
      return;
    }
    if (KEEPALIVED_KEYWORDS.contains(name)) {
      place.error("%s is a keepalived keyword; convert keepalived.conf with \"ha import\"", name);
      return;
    }
    String prefix = ConfigText.beforeAnyOf(",:=", name);
    if (prefix.length() < name.length() && Directive.named(prefix).isPresent()) {
      place.error("unknown directive %s; add a space after %s", ConfigText.quoted(name), prefix);
      return;
    }
    String hint =
        Directive.named(ConfigText.lowerCase(name)).isPresent()
            ? "; directives are written in lower case"
            : ConfigText.didYouMean(prefix, Directive.keywords());
    // The rest of a wrapped fence_agent line may begin with a password.
    String maskedName = name.replaceFirst("(?<=.)=.+", "=...");
    place.error("unknown directive %s%s", ConfigText.quoted(maskedName), hint);
  }

  private void parseDirective(Place place, Directive directive, String rest) {
    Directive canonical = directive.canonical();
    if (directive.syntax() == Syntax.LINE) {
      draft.recordOccurrence(canonical, place);
      lineDirectives.parseDirective(place, canonical, rest);
      if (directive.effect() == Effect.OWN) {
        reportDirectiveCaveats(place, directive, List.of());
      }
      return;
    }
    List<String> arguments = ConfigText.splitValues(rest);
    if (arguments.isEmpty()) {
      place.warn("%s without a value is ignored", directive);
      return;
    }
    if (directive == Directive.AUTO_FAILBACK) {
      arguments = new FailbackDirectiveParser(draft).parseAutoFailback(place, arguments);
    }
    if (directive == Directive.UDP) {
      place.note("udp is the old name of bcast");
    }
    for (String value : arguments) {
      valueDirectives.parseValue(place, canonical, value);
      draft.recordOccurrence(canonical, place);
      if (directive.isScalar()) {
        // Scripts and API clients parse a time by Heartbeat's rules.
        boolean time = directive.syntax() == Syntax.TIME;
        draft.scalars.setText(canonical, time ? ValueParser.inHeartbeatUnits(value) : value);
      }
    }
    reportDirectiveCaveats(place, directive, arguments);
  }

  private void reportDirectiveCaveats(Place place, Directive directive, List<String> arguments) {
    if (directive.isScalar() && arguments.size() > 1) {
      place.warn("%s has several values; the last one is used", directive);
    }
    if (directive.effect() == Effect.OWN) {
      if (notedExtensions.add(directive)) {
        Heartbeat3Notes.add(place, directive.keyword());
      }
    } else if (directive.effect() == Effect.NONE) {
      place.note("%s is accepted and has no effect here", directive);
    }
  }

  /** Applies the defaults after the file is parsed, so that they do not affect media. */
  private void applyDefaults() {
    for (Directive directive : Directive.all()) {
      Optional<String> value = directive.defaultValue();
      if (value.isPresent() && !draft.isSet(directive)) {
        valueDirectives.parseValue(draft.wholeFilePlace(), directive, value.get());
        draft.scalars.setText(directive, value.get());
      }
    }
  }
}
