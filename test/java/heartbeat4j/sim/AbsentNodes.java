package heartbeat4j.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A set of machines that stay powered off or partitioned after everything else has healed. They are
 * a minority, so the others must run every group and they none. In a pair or with quorum off they
 * may be more, but are always powered off: behind a partition they would run every group too.
 */
final class AbsentNodes {
    private final World world;
    private final List<Machine> few;
    private final boolean dead;
    private boolean absent;

    private AbsentNodes(World world, List<Machine> few, boolean dead) {
        this.world = world;
        this.few = List.copyOf(few);
        this.dead = dead;
    }

    /** Chooses such a set in one run out of three. */
    static Optional<AbsentNodes> drawn(World world, Random random) {
        List<Machine> machines = new ArrayList<>(world.machines());
        Collections.shuffle(machines, random);
        boolean quorum = world.cast().council() && world.cast().quorum();
        int most = quorum ? (machines.size() - 1) / 2 : machines.size() - 1;
        List<Machine> few = machines.subList(0, 1 + random.nextInt(most));
        boolean dead = random.nextBoolean() || !quorum;
        return random.nextInt(3) == 0
                ? Optional.of(new AbsentNodes(world, few, dead))
                : Optional.empty();
    }

    List<Machine> present() {
        return world.machines().stream().filter(machine -> !few.contains(machine)).toList();
    }

    /** These must not be started before they come back. */
    List<Machine> withoutPower() {
        return dead ? few : List.of();
    }

    boolean areAbsent() {
        return absent;
    }

    void leave() {
        absent = true;
        String who = few.stream().map(Machine::name).toList().toString();
        world.trace(dead ? "power" : "network", "LEFT OUT " + who);
        if (dead) {
            few.forEach(Machine::powerCut);
        } else {
            Cuts.apart(world, few, present());
        }
    }

    void comeBack(Consumer<Machine> start) {
        absent = false;
        world.trace("world", "ALL ARE BACK");
        world.network().heal();
        few.forEach(start);
    }
}
