package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;

import java.util.Optional;

/**
 * Where this node is in its life, as far as resources are concerned.
 *
 * <pre>
 * Init --all nodes heard or dead, all scripts asked--> Starting --the other told what it holds-->
 * Stable --told to stop--> Leaving --all stopped, shutdone--> Left
 * </pre>
 *
 * Starting is passed only beside a peer that knows only sides.
 */
public sealed interface Phase {
    record Init() implements Phase {}

    record Starting() implements Phase {}

    record Stable() implements Phase {}

    /**
     * Releasing everything.
     *
     * @param rejoin peers may have declared this node dead; a new generation follows
     * @param joined it had joined the cluster before
     */
    record Leaving(boolean rejoin, boolean joined, String why) implements Phase {}

    /** Everything is released; stays until then to repeat its last words. */
    record Left(Moment until, boolean rejoin, String why) implements Phase {}

    /** This life has become a member: it says "active", and what it holds. */
    default boolean joined() {
        return switch (this) {
            case Init _ -> false;
            case Leaving(_, boolean joined, _) -> joined;
            case Starting _, Stable _, Left _ -> true;
        };
    }

    /** It is known what this node should run and what it should not. */
    default boolean decided() {
        return !(this instanceof Init || this instanceof Starting);
    }

    default boolean stable() {
        return this instanceof Stable;
    }

    /** It stops everything because peers may have taken over, and then joins again. */
    default boolean rejoins() {
        return switch (this) {
            case Leaving(boolean rejoin, _, _) -> rejoin;
            case Left(_, boolean rejoin, _) -> rejoin;
            case Init _, Starting _, Stable _ -> false;
        };
    }

    /** What operators are told when it begins. */
    default Optional<String> headline() {
        return switch (this) {
            case Init _, Starting _ -> Optional.empty();
            case Stable _ -> Optional.of("local resource transition completed.");
            case Leaving _ -> Optional.of("Giving up all HA resources.");
            case Left _ -> Optional.of("All HA resources relinquished.");
        };
    }

    default String word() {
        return switch (this) {
            case Init _ -> "not yet active";
            case Starting _ -> "waiting to be told what the other node holds";
            case Stable _ -> "stable";
            case Leaving _ -> "stopping its resources";
            case Left _ -> "leaving";
        };
    }
}
