package heartbeat4j.config.hacf;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.FlapLimit;
import heartbeat4j.diagnostics.Problems.Place;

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

    void flapDamping(Place place, List<String> words) {
        if (words.equals(List.of("off"))) {
            draft.flaps = FlapLimit.OFF;
            return;
        }
        Optional<Duration> period =
                Optional.of(words)
                        .filter(two -> two.size() == 2)
                        .flatMap(two -> ValueParser.duration(two.get(1)))
                        .filter(Duration::isPositive);
        int moves = words.isEmpty() ? 0 : ValueParser.integer(words.getFirst()).value();
        if (period.isEmpty() || moves < 2 || moves > FlapLimit.MOVES_MAX) {
            place.error(
                    "flap_damping needs off, or a number of moves (2 to %d) and a period; write"
                            + " for example \"flap_damping 4 5m\"",
                    FlapLimit.MOVES_MAX);
        } else {
            draft.flaps = new FlapLimit(moves, period.get());
        }
    }

    void tiebreaker(Place place, List<String> words) {
        if (words.size() < 2 || !words.getFirst().equals("ping")) {
            place.error("tiebreaker needs \"ping ADDRESS\", as \"tiebreaker ping 192.0.2.1\"");
            return;
        }
        for (String word : words.subList(1, words.size())) {
            boolean address =
                    IpParser.strict(word).isPresent()
                            || (!word.contains("%") && IpParser.v6(word).isPresent());
            if (!address || !NodeName.isValid(word)) {
                place.error(
                        "tiebreaker ping: %s is not an address; host names and zones are not"
                                + " supported",
                        ConfigText.quoted(word));
            } else if (draft.tiebreakers.size() >= ADDRESSES_MAX) {
                place.error("tiebreaker: more than %d addresses", ADDRESSES_MAX);
                return;
            } else {
                draft.tiebreakers.add(NodeName.of(word));
            }
        }
    }
}
