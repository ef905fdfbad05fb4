package dev.baton.spring.lock;

import java.util.Comparator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.Operation;
import org.springframework.expression.OperatorOverloader;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/**
 * Applies the rules of {@link LockKeys} to the operands of {@code +}, wherever it appears in an expression.
 *
 * <p>SpEL concatenates a string with anything, even null, and has no hook for that. But it lets us overload {@code *},
 * which binds more tightly. So {@code a + b} is evaluated as {@code a * #_check + #_check * b}, where a multiplication
 * with this object checks the other operand.
 */
final class OperandCheck implements OperatorOverloader {
    /** Returns the source of an expression with the checks inserted. */
    static String insertInto(SpelExpression expression) {
        StringBuilder source = new StringBuilder(expression.getExpressionString());
        positionsOfPlus(expression.getAST())
                .sorted(Comparator.reverseOrder())
                .forEachOrdered(position -> source.replace(position, position + 1, " * #_check + #_check * "));
        return source.toString();
    }

    private static Stream<Integer> positionsOfPlus(SpelNode node) {
        Stream<Integer> below = IntStream.range(0, node.getChildCount())
                .mapToObj(node::getChild)
                .flatMap(OperandCheck::positionsOfPlus);
        return node instanceof OpPlus && node.getChildCount() == 2
                ? Stream.concat(Stream.of(node.getStartPosition()), below)
                : below;
    }

    /** Prepares a context for the expressions from {@link #insertInto}. */
    static void addTo(StandardEvaluationContext context) {
        OperandCheck check = new OperandCheck();
        context.setOperatorOverloader(check);
        context.setVariable("_check", check);
    }

    @Override
    public boolean overridesOperation(Operation operation, @Nullable Object left, @Nullable Object right) {
        return left == this || right == this;
    }

    @Override
    public Object operate(Operation operation, @Nullable Object left, @Nullable Object right) {
        Object operand = left == this ? right : left;
        String text = LockKeys.textOf(operand);
        return operand instanceof Number ? operand : text; // numbers are still added
    }
}
