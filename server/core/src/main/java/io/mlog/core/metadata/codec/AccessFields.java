package io.mlog.core.metadata.codec;

import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.Credential;
import io.mlog.model.Acl;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A list of edits of users, roles, ACLs and quotas as bytes: for each a byte with its number, then
 * its fields in the order of the record. Constants are Kafka's numbers, a quota's key is its name.
 */
final class AccessFields {
    private static final int ADD_ACL = 0;
    private static final int REMOVE_ACL = 1;
    private static final int SET_CREDENTIAL = 2;
    private static final int REMOVE_CREDENTIAL = 3;
    private static final int SET_QUOTA = 4;
    private static final int REMOVE_QUOTA = 5;
    private static final int ADD_MEMBER = 6;
    private static final int REMOVE_MEMBER = 7;
    private static final int LEAST_BYTES = 6;

    private AccessFields() {}

    static void put(List<AccessEdit> edits, FieldWriter out) {
        out.putList(edits, edit -> put(edit, out));
    }

    static List<AccessEdit> take(FieldReader in) {
        try {
            return in.takeList(LEAST_BYTES, () -> takeEdit(in));
        } catch (MlogException invalid) {
            throw in.damaged("an invalid edit (" + invalid.reason() + ")");
        }
    }

    private static void put(AccessEdit edit, FieldWriter out) {
        switch (edit) {
            case AccessEdit.AddAcl(var acl) -> putAcl(ADD_ACL, acl, out);
            case AccessEdit.RemoveAcl(var acl) -> putAcl(REMOVE_ACL, acl, out);
            case AccessEdit.AddMember(var member) -> putMember(ADD_MEMBER, member, out);
            case AccessEdit.RemoveMember(var member) -> putMember(REMOVE_MEMBER, member, out);
            case AccessEdit.SetCredential(var user, var credential) -> {
                putUser(SET_CREDENTIAL, user, credential.mechanism(), out);
                out.putBytes(credential.salt());
                out.putInt(credential.iterations());
                out.putBytes(credential.storedKey());
                out.putBytes(credential.serverKey());
            }
            case AccessEdit.RemoveCredential(var user, var mechanism) ->
                    putUser(REMOVE_CREDENTIAL, user, mechanism, out);
            case AccessEdit.SetQuota(var entity, var key, var value) -> {
                putQuota(SET_QUOTA, entity, key, out);
                out.putLong(Double.doubleToLongBits(value));
            }
            case AccessEdit.RemoveQuota(var entity, var key) ->
                    putQuota(REMOVE_QUOTA, entity, key, out);
        }
    }

    private static void putAcl(int number, Acl acl, FieldWriter out) {
        out.putByte(number);
        out.putByte(acl.resourceType().kafkaCode());
        out.putText(acl.name());
        out.putByte(acl.prefixed() ? 1 : 0);
        out.putText(acl.principal());
        out.putText(acl.host());
        out.putByte(acl.operation().kafkaCode());
        out.putByte(acl.allow() ? 1 : 0);
    }

    private static void putMember(int number, RoleMember member, FieldWriter out) {
        out.putByte(number);
        out.putText(member.role());
        out.putText(member.member());
    }

    private static void putUser(
            int number, String user, ScramMechanism mechanism, FieldWriter out) {
        out.putByte(number);
        out.putText(user);
        out.putByte(mechanism.kafkaCode());
    }

    private static void putQuota(int number, QuotaEntity entity, QuotaKey key, FieldWriter out) {
        out.putByte(number);
        out.putOptional(entity.user().orElse(null), out::putText);
        out.putOptional(entity.clientId().orElse(null), out::putText);
        out.putText(key.kafkaName());
    }

    private static AccessEdit takeEdit(FieldReader in) {
        int number = in.takeByte();
        return switch (number) {
            case ADD_ACL -> new AccessEdit.AddAcl(takeAcl(in));
            case REMOVE_ACL -> new AccessEdit.RemoveAcl(takeAcl(in));
            case ADD_MEMBER ->
                    new AccessEdit.AddMember(new RoleMember(in.takeText(), in.takeText()));
            case REMOVE_MEMBER ->
                    new AccessEdit.RemoveMember(new RoleMember(in.takeText(), in.takeText()));
            case SET_CREDENTIAL ->
                    new AccessEdit.SetCredential(
                            in.takeText(),
                            new Credential(
                                    takeConstant(in, ScramMechanism::ofKafkaCode),
                                    in.takeBytes(),
                                    in.takeInt(),
                                    in.takeBytes(),
                                    in.takeBytes()));
            case REMOVE_CREDENTIAL ->
                    new AccessEdit.RemoveCredential(
                            in.takeText(), takeConstant(in, ScramMechanism::ofKafkaCode));
            case SET_QUOTA ->
                    new AccessEdit.SetQuota(
                            takeEntity(in),
                            QuotaKey.ofKafkaName(in.takeText()),
                            Double.longBitsToDouble(in.takeLong()));
            case REMOVE_QUOTA ->
                    new AccessEdit.RemoveQuota(takeEntity(in), QuotaKey.ofKafkaName(in.takeText()));
            default -> throw in.damaged("an unknown edit type " + number);
        };
    }

    private static Acl takeAcl(FieldReader in) {
        return new Acl(
                takeConstant(in, ResourceType::ofKafkaCode),
                in.takeText(),
                in.takeFlag(),
                in.takeText(),
                in.takeText(),
                takeConstant(in, Operation::ofKafkaCode),
                in.takeFlag());
    }

    private static QuotaEntity takeEntity(FieldReader in) {
        return new QuotaEntity(
                Optional.ofNullable(in.takeOptional(in::takeText)),
                Optional.ofNullable(in.takeOptional(in::takeText)));
    }

    private static <T> T takeConstant(FieldReader in, IntFunction<Optional<T>> ofCode) {
        int code = in.takeByte();
        return ofCode.apply(code).orElseThrow(() -> in.damaged("the unknown constant " + code));
    }
}
