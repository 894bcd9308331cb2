package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.FlapLimit;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Parses {@code flap_damping} and {@code tiebreaker}. */
final class DampingAndTiebreakerParser {
  /** Each address is pinged with every heartbeat; further addresses are an error. */
  private static final int ADDRESSES_MAX = 8;

  private final ConfigDraft draft;

  DampingAndTiebreakerParser(ConfigDraft draft) {
    this.draft = draft;
  }

  void parseFlapDamping(Place place, List<String> arguments) {
    if (arguments.equals(List.of("off"))) {
      draft.flaps = FlapLimit.OFF;
      return;
    }
    Optional<Duration> period =
        Optional.of(arguments)
            .filter(pair -> pair.size() == 2)
            .flatMap(pair -> ValueParser.parseDuration(pair.get(1)))
            .filter(Duration::isPositive);
    int moves = arguments.isEmpty() ? 0 : ValueParser.parseInt(arguments.getFirst()).value();
    if (period.isEmpty() || moves < 2 || moves > FlapLimit.MOVES_MAX) {
      place.error(
          "flap_damping needs off, or a number of moves (2 to %d) and a period; write"
              + " for example \"flap_damping 4 5m\"",
          FlapLimit.MOVES_MAX);
    } else {
      draft.flaps = new FlapLimit(moves, period.get());
    }
  }

  void parseTiebreaker(Place place, List<String> arguments) {
    if (arguments.size() < 2 || !arguments.getFirst().equals("ping")) {
      place.error("tiebreaker needs \"ping ADDRESS\", as \"tiebreaker ping 192.0.2.1\"");
      return;
    }
    for (String argument : arguments.subList(1, arguments.size())) {
      boolean address =
          IpParser.parseDottedQuad(argument).isPresent()
              || (!argument.contains("%") && IpParser.parseV6(argument).isPresent());
      if (!address || !NodeName.isValid(argument)) {
        place.error(
            "tiebreaker ping: %s is not an address; host names and zones are not supported",
            ConfigText.quoted(argument));
      } else if (draft.tiebreakers.size() >= ADDRESSES_MAX) {
        place.error("tiebreaker: more than %d addresses", ADDRESSES_MAX);
        return;
      } else {
        draft.tiebreakers.add(NodeName.of(argument));
      }
    }
  }
}
