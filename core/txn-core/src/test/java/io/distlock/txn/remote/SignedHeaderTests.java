package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import io.distlock.simulation.check.RandomText;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.VotedBranch;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** What services send each other is read back as it was written, and refused once anything of it is different. */
class SignedHeaderTests {

    private static final String SERVICE = "AZaz09._-";
    private static final String NONCE = "AZaz09_-";

    private final Clocks clocks = new Clocks();

    @Test
    void contextIsReadBackOrRefused() {
        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), ";=");
            CallContext context = context(random, simulation.random());
            String header = context.write(Clocks.KEYS);

            assertThat(verifier(context).verify(List.of(header))).isEqualTo(new Verified.Accepted<>(context));
            for (int i = 0; i < 20; i++) {
                assertThat(verifier(context).verify(List.of(random.damaged(header))))
                        .isInstanceOf(Verified.Refused.class);
            }
        });
    }

    @Test
    void answerIsReadBackOrRefused() {
        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), ";=+@");
            CallContext context = context(random, simulation.random());
            String first = context.branch() + ".1";
            List<VotedBranch> votes = new ArrayList<>();
            votes.add(voted(context, first, context.audience(), vote(simulation.random())));
            for (int i = simulation.random().nextInt(3); i > 0; i--) {
                votes.add(voted(context, first + "." + i, random.of(SERVICE, 1, 48), Vote.PREPARED));
            }
            CallAnswer answer = new CallAnswer(context.nonce(), votes);
            String header = answer.write(Clocks.KEYS);

            assertThat(CallAnswer.read(Clocks.KEYS, List.of(header), context))
                    .isEqualTo(new Verified.Accepted<>(answer));
            for (int i = 0; i < 20; i++) {
                assertThat(CallAnswer.read(Clocks.KEYS, List.of(random.damaged(header)), context))
                        .isInstanceOf(Verified.Refused.class);
            }
        });
    }

    @Test
    void commandIsReadBackOrRefused() {
        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), ";=/.");
            CallContext context = context(random, simulation.random());
            BranchCommand.Kind[] kinds = BranchCommand.Kind.values();
            BranchCommand command = new BranchCommand(
                    kinds[simulation.random().nextInt(kinds.length)],
                    context.transaction(),
                    context.branch(),
                    context.audience(),
                    clocks.instant(),
                    context.nonce());
            String header = command.write(Clocks.KEYS);

            assertThat(read(command, command.path(), header)).isEqualTo(new Verified.Accepted<>(command));
            for (int i = 0; i < 20; i++) {
                assertThat(read(command, command.path(), random.damaged(header)))
                        .isInstanceOf(Verified.Refused.class);
                assertThat(read(command, random.damaged(command.path()), header))
                        .isInstanceOf(Verified.Refused.class);
            }
        });
    }

    private Verified<BranchCommand> read(BranchCommand command, String path, String header) {
        return BranchCommand.read(
                Clocks.KEYS,
                RemoteOptions.of(command.audience()),
                clocks.instant(),
                command.kind().method,
                path,
                List.of(header));
    }

    private ContextVerifier verifier(CallContext context) {
        return new ContextVerifier(clocks.runtime(Clocks.KEYS, 2), RemoteOptions.of(context.audience()));
    }

    private CallContext context(RandomText random, RandomGenerator numbers) {
        return new CallContext(
                new TransactionId(
                        random.of("0123456789abcdef", 16, 16),
                        random.of("0123456789abcdef", 16, 16),
                        numbers.nextLong(1, Long.MAX_VALUE)),
                random.of("0123456789", 1, 7),
                random.of(SERVICE, 1, 48),
                clocks.instant(),
                Duration.ofMillis(numbers.nextInt(1, 86_400_001)),
                random.of(NONCE, 22, 22));
    }

    private static VotedBranch voted(CallContext context, String branch, String service, Vote vote) {
        return new VotedBranch(new BranchId(context.transaction(), branch, RemoteParticipant.nameOf(service)), vote);
    }

    private static Vote vote(RandomGenerator random) {
        return Vote.values()[random.nextInt(Vote.values().length)];
    }
}
