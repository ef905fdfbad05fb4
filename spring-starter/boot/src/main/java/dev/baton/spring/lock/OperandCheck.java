package dev.baton.spring.lock;

import java.util.Collection;
import java.util.Comparator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.Operation;
import org.springframework.expression.OperatorOverloader;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.InlineList;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/**
 * Applies the rules of {@link LockKeys} to the operands of {@code +}, wherever it appears in an expression.
 *
 * <p>SpEL concatenates a string with anything, even null, and has no hook for that. But it lets us overload {@code *},
 * which binds more tightly. So {@code a + b} is evaluated as {@code a * #_check + #_check * b}, where a multiplication
 * with that variable checks the other operand.
 */
final class OperandCheck implements OperatorOverloader {
    private enum Check {
        VALUE,
        WRITTEN_LIST
    }

    /** Returns the source of an expression with the checks inserted. */
    static String insertInto(SpelExpression expression) {
        StringBuilder source = new StringBuilder(expression.getExpressionString());
        additions(expression.getAST())
                .sorted(Comparator.comparingInt(SpelNode::getStartPosition).reversed())
                .forEachOrdered(plus -> source.replace(
                        plus.getStartPosition(),
                        plus.getStartPosition() + 1,
                        " * " + checkOf(plus.getChild(0)) + " + " + checkOf(plus.getChild(1)) + " * "));
        return source.toString();
    }

    private static String checkOf(SpelNode operand) {
        return operand instanceof InlineList ? "#_checkList" : "#_check";
    }

    private static Stream<SpelNode> additions(SpelNode node) {
        Stream<SpelNode> below = IntStream.range(0, node.getChildCount())
                .mapToObj(node::getChild)
                .flatMap(OperandCheck::additions);
        return node instanceof OpPlus && node.getChildCount() == 2 ? Stream.concat(Stream.of(node), below) : below;
    }

    /** Prepares a context for the expressions from {@link #insertInto}. */
    static void addTo(StandardEvaluationContext context) {
        context.setOperatorOverloader(new OperandCheck());
        context.setVariable("_check", Check.VALUE);
        context.setVariable("_checkList", Check.WRITTEN_LIST);
    }

    @Override
    public boolean overridesOperation(Operation operation, @Nullable Object left, @Nullable Object right) {
        return left instanceof Check || right instanceof Check;
    }

    @Override
    public Object operate(Operation operation, @Nullable Object left, @Nullable Object right) {
        Object operand = left instanceof Check ? right : left;
        if (operand instanceof Collection && left != Check.WRITTEN_LIST && right != Check.WRITTEN_LIST) {
            throw new IllegalArgumentException("an operand of + is a collection. " + LockKeys.COLLECTION_REMEDY);
        }
        String text = LockKeys.textOf(operand);
        return operand instanceof Number ? operand : text; // numbers are still added
    }
}
