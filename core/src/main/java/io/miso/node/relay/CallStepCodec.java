package io.miso.node.relay;

import io.miso.crdt.Field;
import io.miso.crdt.JsonPointer;
import io.miso.crdt.Value;
import io.miso.grpc.replication.v1.CallCondition;
import io.miso.grpc.replication.v1.CallPopLimit;
import io.miso.grpc.replication.v1.CallQuestion;
import io.miso.grpc.replication.v1.CallQuestion.Kind;
import io.miso.grpc.replication.v1.CallStep;
import io.miso.node.codec.parts.ValueCodec;
import io.miso.node.operation.Condition;
import io.miso.node.operation.PopLimit;
import io.miso.node.operation.Question;
import io.miso.node.operation.Step;
import io.miso.node.operation.Variants;
import java.util.List;
import java.util.Optional;

/** Encodes the steps of relayed calls, with their questions. */
final class CallStepCodec {
  private CallStepCodec() {}

  static CallStep encode(Step step) {
    CallStep.Builder encoded = CallStep.newBuilder().setReadsRights(step == Step.Look.RIGHTS);
    if (step instanceof Step.Change change) {
      encoded.setUpdate(UpdateCodec.encode(change.update()));
      PopLimit limit = change.popLimit();
      if (limit != null) {
        encoded
            .getPopLimitBuilder()
            .setElementBytes(limit.elementBytes())
            .setTotalBytes(limit.totalBytes());
      }
    } else if (step instanceof Step.Ask ask) {
      encoded.setQuestion(encode(ask.question()));
    } else if (step instanceof Step.Renew renew) {
      encoded.setQuestion(encode(renew.question())).setUpdate(UpdateCodec.encode(renew.end()));
    } else if (step instanceof Step.Impossible impossible) {
      encoded.setRefusal(PartCodec.encode(impossible.refused()));
    } else if (step instanceof Step.Require require) {
      // Release 0.5 ignores unknown fields, but refuses a call with an unknown kind of question.
      encoded
          .setCondition(encode(require.condition()))
          .getQuestionBuilder()
          .setKind(Kind.CONDITION);
    } else if (step == Step.Look.VERSION) {
      encoded.setReadsVersion(true).getQuestionBuilder().setKind(Kind.END);
    }
    return encoded.build();
  }

  private static CallCondition.Builder encode(Condition condition) {
    CallCondition.Builder encoded = CallCondition.newBuilder();
    if (condition instanceof Condition.Absent absent) {
      absent.path().forEach(field -> encoded.addPath(PartCodec.encode(field)));
      return encoded.setAbsent(true);
    } else if (condition instanceof Condition.Equal equal) {
      equal.path().forEach(field -> encoded.addPath(PartCodec.encode(field)));
      return encoded.setEqual(ValueCodec.encode(equal.value()));
    } else if (condition instanceof Condition.Preview preview) {
      preview.path().forEach(field -> encoded.addPath(PartCodec.encode(field)));
      return encoded.setPreview(true);
    } else if (condition instanceof Condition.Unchanged unchanged) {
      return encoded.setVersion(unchanged.version());
    }
    return condition instanceof Condition.Once once
        ? encoded.setOnceTtlMs(once.ttlMs())
        : encoded.setPrimary(true);
  }

  private static CallQuestion.Builder encode(Question question) {
    CallQuestion.Builder encoded = CallQuestion.newBuilder();
    question.path().forEach(field -> encoded.addPath(PartCodec.encode(field)));
    Question.What what = question.what();
    if (what instanceof Question.Whole) {
      return encoded.setKind(Kind.WHOLE);
    } else if (what instanceof Question.End) {
      return encoded.setKind(Kind.END);
    } else if (what instanceof Question.At at) {
      return encoded.setKind(Kind.AT).setPrefix(at.path().toString());
    } else if (what instanceof Question.Count) {
      return encoded.setKind(Kind.COUNT);
    } else if (what instanceof Question.Contains contains) {
      return encoded
          .setKind(Kind.CONTAINS)
          .setValue(ValueCodec.encode(contains.value()))
          .setVariants(contains.variants().digits())
          .setMoreVariants(contains.variants().moreDigits());
    } else if (what instanceof Question.Member member) {
      return encoded
          .setKind(Kind.MEMBER)
          .setValue(ValueCodec.encode(member.member()))
          .setReverse(member.reverse());
    } else if (what instanceof Question.Range range) {
      Optional.ofNullable(range.from()).map(ValueCodec::encode).ifPresent(encoded::setValue);
      Optional.ofNullable(range.until()).map(ValueCodec::encode).ifPresent(encoded::setUntil);
      return encoded
          .setKind(Kind.RANGE)
          .setPrefix(range.prefix())
          .setWeight(range.weight())
          .setReverse(range.reverse())
          .setLimit(range.limit())
          .setDisplacedTimes(range.displacedTimes());
    }
    Question.Slice slice = (Question.Slice) what;
    Optional.ofNullable(slice.after()).ifPresent(item -> encoded.setAfter(PartCodec.encode(item)));
    return encoded
        .setKind(Kind.SLICE)
        .setReverse(slice.reverse())
        .setOffset(slice.offset())
        .setLimit(slice.limit())
        .setMinScore(slice.minScore())
        .setMaxScore(slice.maxScore());
  }

  static Step decode(CallStep step) {
    if (step.hasRefusal()) {
      return new Step.Impossible(PartCodec.decode(step.getRefusal()));
    }
    if (step.hasCondition()) {
      return new Step.Require(decode(step.getCondition()));
    }
    if (step.getReadsVersion()) {
      return Step.Look.VERSION;
    }
    if (step.hasQuestion()) {
      Question question = new Question(
          step.getQuestion().getPathList().stream().map(PartCodec::decode).toList(),
          decode(step.getQuestion()));
      return step.hasUpdate()
          ? new Step.Renew(question, UpdateCodec.expiry(step.getUpdate()))
          : new Step.Ask(question);
    }
    if (step.hasUpdate()) {
      Step change = new Step.Change(UpdateCodec.decode(step.getUpdate()));
      CallPopLimit limit = step.getPopLimit();
      return step.hasPopLimit()
          ? new PopLimit(limit.getElementBytes(), limit.getTotalBytes()).applyTo(change)
          : change;
    }
    return step.getReadsRights() ? Step.Look.RIGHTS : Step.Look.LOOK;
  }

  private static Condition decode(CallCondition condition) {
    List<Field> path = condition.getPathList().stream().map(PartCodec::decode).toList();
    return switch (condition.getKindCase()) {
      case ABSENT -> new Condition.Absent(path);
      case EQUAL -> new Condition.Equal(path, ValueCodec.decode(condition.getEqual()));
      case VERSION -> new Condition.Unchanged(condition.getVersion());
      case ONCE_TTL_MS -> new Condition.Once(condition.getOnceTtlMs());
      case PRIMARY -> new Condition.Primary();
      case PREVIEW -> new Condition.Preview(path);
      case KIND_NOT_SET -> throw new IllegalArgumentException("unknown kind of condition");
    };
  }

  private static Question.What decode(CallQuestion asked) {
    return switch (asked.getKind()) {
      case WHOLE -> new Question.Whole();
      case END -> new Question.End();
      case AT -> new Question.At(JsonPointer.parse(asked.getPrefix()));
      case COUNT -> new Question.Count();
      case CONTAINS -> {
        Value element = ValueCodec.decode(asked.getValue());
        yield new Question.Contains(
            element, Variants.of(element, asked.getVariants(), asked.getMoreVariants()));
      }
      case MEMBER -> new Question.Member(ValueCodec.decode(asked.getValue()), asked.getReverse());
      case RANGE ->
        new Question.Range(
            asked.hasValue() ? ValueCodec.decode(asked.getValue()) : null,
            asked.hasUntil() ? ValueCodec.decode(asked.getUntil()) : null,
            asked.getPrefix(),
            asked.getWeight(),
            asked.getReverse(),
            asked.getLimit(),
            asked.getDisplacedTimes());
      case SLICE ->
        new Question.Slice(
            asked.getReverse(),
            asked.getOffset(),
            asked.getLimit(),
            asked.getMinScore(),
            asked.getMaxScore(),
            asked.hasAfter() ? PartCodec.decode(asked.getAfter()) : null);
      case CONDITION, KIND_UNSPECIFIED, UNRECOGNIZED ->
        throw new IllegalArgumentException("unknown kind of question");
    };
  }
}
