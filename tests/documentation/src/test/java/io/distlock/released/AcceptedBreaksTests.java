package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.documentation.Repository;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AcceptedBreaksTests {

    private static final String CHANGELOG =
            """
            ## Upgrade steps

            | Change | Step |
            |---|---|
            | `Stock.take` and `count` are removed | Use `reserve` |
            | The problem `stock.sold-out` and the meter `distlock.stock.level` are removed | Update alerts |
            | The endpoint `stock` has no `shelf` | Read `row` |

            ## Fixed

            | `Stock.fill` is faster |
            """;

    private final AcceptedBreaks accepted = new AcceptedBreaks(List.of("problems a.gone", "meters distlock.gone[]"));

    @Test
    void eachAcceptedBreakHasAnUpgradeStep() {
        String changelog = Repository.read(Repository.ROOT.resolve("CHANGELOG.md"));

        assertThat(AcceptedBreaks.read().withoutStepIn(changelog))
                .as("accepted breaks that the table 'Upgrade steps' in CHANGELOG.md lacks")
                .isEmpty();
    }

    @Test
    void listedBreakIsAccepted() {
        accepted.verify("problems", List.of("a.gone"));
    }

    @Test
    void unlistedBreakFailsWithTheLineToAdd() {
        assertThatThrownBy(() -> accepted.verify("problems", List.of("a.gone", "a.lost")))
                .hasMessageContaining("problems a.lost")
                .hasMessageNotContaining("a.gone");
    }

    @Test
    void staleEntryFails() {
        assertThatThrownBy(() -> accepted.verify("problems", List.of()))
                .hasMessageContainingAll("do not occur", "problems a.gone");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "api Stock.take(String, int): method removed",
                "api Stock.count(): method now abstract",
                "api Stock: class removed",
                "problems stock.sold-out",
                "meters distlock.stock.level[name, store]",
                "endpoints GET stock/... answers items[].shelf"
            })
    void rowThatNamesTheBreakIsItsStep(String entry) {
        assertThat(new AcceptedBreaks(List.of(entry)).withoutStepIn(CHANGELOG)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "api Stock.fill(): method removed",
                "api Stock.shelf(): method removed",
                "problems stock.sold",
                "meters distlock.stock[]",
                "endpoints GET stock answers items[].price"
            })
    void mentionElsewhereOrInALongerNameIsNoStep(String entry) {
        assertThat(new AcceptedBreaks(List.of(entry)).withoutStepIn(CHANGELOG)).hasSize(1);
    }

    @Test
    void entryOfAnUnknownKindIsRejected() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new AcceptedBreaks(List.of("problem stock.sold-out")).withoutStepIn(CHANGELOG));
    }
}
