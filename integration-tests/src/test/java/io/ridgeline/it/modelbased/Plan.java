package io.ridgeline.it.modelbased;

import io.ridgeline.it.modelbased.cluster.Shape;
import io.ridgeline.it.modelbased.step.Operation;
import io.ridgeline.it.modelbased.step.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A kind of cluster, and the steps to take on it.
record Plan(Shape shape, List<Step> steps) {
    private static final int FIRST_APPENDS = 6;

    /// {@return the plan of a seed} Each round has all cheap operations and some costly ones, in a
    /// random order, and then those that end a round. Four seeds in a row, from a multiple of four,
    /// have every kind of cluster and every operation.
    static Plan of(long seed, int rounds) {
        int place = Math.floorMod(seed, Shape.values().length);
        Shape shape = List.of(Shape.values()).get(place);
        SplittableRandom random = new SplittableRandom(seed);
        SplittableRandom dealer = new SplittableRandom(seed - place).split();
        List<Operation> operations =
                new ArrayList<>(Collections.nCopies(FIRST_APPENDS, Operation.APPEND));
        for (int i = 0; i < rounds; i++) {
            operations.addAll(round(dealCostly(shape, dealer), random));
            Stream.of(Operation.values())
                    .filter(operation -> operation.endsRound() && operation.appliesTo(shape))
                    .forEach(operations::add);
        }
        return new Plan(
                shape,
                operations.stream()
                        .map(operation -> new Step(operation, random.nextLong(1, 1L << 36)))
                        .toList());
    }

    /// {@return the costly operations for one kind of cluster, when all are dealt out evenly}
    private static List<Operation> dealCostly(Shape wanted, SplittableRandom dealer) {
        List<Operation> deck = new ArrayList<>(List.of(Operation.values()));
        deck.removeIf(operation -> operation.stepsPerRound() > 0 || operation.endsRound());
        Collections.shuffle(deck, dealer);
        Map<Operation, Shape> dealt = new EnumMap<>(Operation.class);
        for (Operation operation : deck) {
            dealt.put(
                    operation,
                    Stream.of(Shape.values())
                            .filter(operation::appliesTo)
                            .min(
                                    Comparator.comparingInt(
                                            shape -> Collections.frequency(dealt.values(), shape)))
                            .orElseThrow());
        }
        return deck.stream().filter(operation -> dealt.get(operation) == wanted).toList();
    }

    private static List<Operation> round(List<Operation> costly, SplittableRandom random) {
        List<Operation> round = new ArrayList<>();
        for (Operation operation : Operation.values()) {
            round.addAll(Collections.nCopies(operation.stepsPerRound(), operation));
        }
        Collections.shuffle(round, random);
        // They come once there is something to lose.
        costly.forEach(
                operation -> round.add(random.nextInt(round.size() / 3, round.size()), operation));
        return round;
    }

    /// {@return this plan with an operation at its end, unless it has that already}
    Plan including(Operation operation) {
        return steps.stream().anyMatch(step -> step.operation() == operation)
                ? this
                : new Plan(
                        shape,
                        Stream.concat(steps.stream(), Stream.of(new Step(operation, 1))).toList());
    }

    Plan without(Operation operation) {
        return new Plan(
                shape, steps.stream().filter(step -> step.operation() != operation).toList());
    }

    /// {@return the plan that [#toString] describes}
    static Plan parse(String text) {
        String[] parts = text.split(",", -1);
        return new Plan(
                Shape.valueOf(parts[0]), Stream.of(parts).skip(1).map(Step::parse).toList());
    }

    @Override
    public String toString() {
        return shape + steps.stream().map(step -> "," + step).collect(Collectors.joining());
    }
}
