package heartbeat4j.daemon;

import heartbeat4j.core.Moment;
import heartbeat4j.host.AddressProbe;
import heartbeat4j.host.AddressResource;
import heartbeat4j.host.RivalSearch;
import heartbeat4j.host.RivalSearch.Finding;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Asks the neighbours for addresses, all that are wanted at one moment in one go, and keeps the
 * answers for the starts that need them soon. Called on the event loop's thread.
 */
final class RivalQuestions {
    /** So long an answer counts for a start that comes after it. */
    static final Duration FRESH = Duration.ofSeconds(1);

    /** Three questions about an address that its owner gives away. */
    private static final Duration BRIEFLY = Duration.ofMillis(15);

    /** Where the owner takes longer to stop the group, nobody notices a longer question. */
    private static final Duration HAND_OVER = Duration.ofSeconds(5);

    private final Site site;
    private final Members members;
    private final Executor threads;
    private final Map<InetAddress, Question> known = new LinkedHashMap<>();

    /** Those that are asked for only briefly until then. */
    private final Map<InetAddress, Moment> brief = new LinkedHashMap<>();

    /** Drained by whichever thread is free. */
    private final BlockingQueue<Question> waiting = new LinkedBlockingQueue<>();

    private static final class Question {
        private final AddressResource address;
        private final Duration time;
        private final Set<InetAddress> members;

        /** For a start that may never come, and not at once. */
        private final boolean ahead;

        private Optional<Finding> finding = Optional.empty();
        private Moment answered = Moment.NEVER;
        private final List<Consumer<Finding>> readers = new ArrayList<>();

        Question(AddressResource address, Duration time, Set<InetAddress> members, boolean ahead) {
            this.address = address;
            this.time = time;
            this.members = members;
            this.ahead = ahead;
        }

        boolean over(Moment now) {
            return finding.isPresent() && now.reached(answered.plus(FRESH));
        }
    }

    /**
     * @param threads for what may wait for the network
     */
    RivalQuestions(Site site, Members members, Executor threads) {
        this.site = site;
        this.members = members;
        this.threads = threads;
    }

    /**
     * Asks for addresses about which nothing is known, and along with them for others of which that
     * will have to be known soon.
     */
    void ask(List<AddressResource> addresses, List<AddressResource> others, Duration time) {
        forget();
        if (!addresses.stream().allMatch(it -> known.containsKey(it.address()))) {
            ask(Stream.concat(addresses.stream(), others.stream()).toList(), time, false);
        }
    }

    /**
     * The same for starts that may come. Only that nobody has an address is kept: whoever has it
     * now may let go of it before.
     */
    void askAhead(List<AddressResource> addresses, Duration time) {
        forget();
        ask(addresses, time, true);
    }

    private void forget() {
        Moment now = site.now();
        known.values().removeIf(question -> question.over(now));
        brief.values().removeIf(now::reached);
    }

    private void ask(List<AddressResource> addresses, Duration time, boolean ahead) {
        Set<InetAddress> members = members();
        List<Question> asked = new ArrayList<>();
        for (AddressResource address : addresses) {
            if (!known.containsKey(address.address())) {
                boolean given = brief.remove(address.address()) != null;
                Question question = new Question(address, given ? BRIEFLY : time, members, ahead);
                known.put(address.address(), question);
                asked.add(question);
            }
        }
        order(asked);
    }

    /**
     * Their owner lives and is about to let go of them: a stranger that has one too would have been
     * in its way all the time, so that a moment's look is enough.
     */
    void askBriefly(List<AddressResource> addresses) {
        Moment until = site.now().plus(HAND_OVER);
        addresses.forEach(address -> brief.put(address.address(), until));
    }

    /** Asks once more after a while, whatever is known. */
    void askAgain(AddressResource address, Duration time, Duration pause) {
        Question question = new Question(address, time, members(), false);
        known.put(address.address(), question);
        CompletableFuture.delayedExecutor(pause.toNanos(), TimeUnit.NANOSECONDS)
                .execute(() -> order(List.of(question)));
    }

    /**
     * The answer about an address that was asked for; it counts once, and is asked for again where
     * two resources are the same address.
     *
     * @param then gets it on the loop's thread, at once where it is there
     */
    void answer(AddressResource address, Duration time, Consumer<Finding> then) {
        ask(List.of(address), time, false);
        Question question = known.get(address.address());
        if (question.finding.isPresent()) {
            known.remove(address.address());
            then.accept(question.finding.get());
        } else {
            question.readers.add(then);
        }
    }

    private Set<InetAddress> members() {
        return members.untold(site.configuration().others());
    }

    // --- on other threads -----------------------------------------------------------------------

    private void order(List<Question> questions) {
        if (!questions.isEmpty()) {
            waiting.addAll(questions);
            threads.execute(this::askAllThatWait);
        }
    }

    /** One thread takes all that wait; others that were called for them find nothing to do. */
    private void askAllThatWait() {
        List<Question> all = new ArrayList<>();
        waiting.drainTo(all);
        if (all.isEmpty()) {
            return;
        }
        Question first = all.getFirst();
        List<Question> others = all.stream().filter(it -> !it.time.equals(first.time)).toList();
        if (all.removeAll(others)) {
            waiting.addAll(others);
            threads.execute(this::askAllThatWait);
        }
        Map<AddressResource, Finding> findings = new LinkedHashMap<>();
        try {
            List<AddressResource> addresses = all.stream().map(it -> it.address).toList();
            findings.putAll(RivalSearch.find(addresses, first.time, first.members));
        } catch (RuntimeException e) {
            // Starts wait for the answer.
            all.forEach(it -> findings.put(it.address, Finding.failed(e.toString())));
        }
        site.loop().post(_ -> all.forEach(it -> found(it, findings.get(it.address))));
    }

    private void found(Question question, Finding finding) {
        question.finding = Optional.of(finding);
        question.answered = site.now();
        boolean useless = question.ahead && !(finding.answer() instanceof AddressProbe.Answer.Free);
        if (!question.readers.isEmpty() || useless) {
            known.remove(question.address.address(), question);
        }
        List.copyOf(question.readers).forEach(then -> then.accept(finding));
    }
}
