package io.mlog.broker.security;

/** PLAIN by RFC 4616, checked against the user's SCRAM credentials. */
record PlainExchange(Passwords passwords) implements Exchange.OfText {
    static final String NAME = "PLAIN";

    @Override
    public Outcome step(String token) {
        String[] parts = token.split("\0", -1);
        if (parts.length != 3) {
            return new Failed("", "malformed PLAIN message");
        }
        return parts[0].isEmpty() || parts[0].equals(parts[1])
                ? check(parts[1], parts[2])
                : new Failed(parts[1], "the authorization id must be the same as the user name");
    }

    Outcome check(String user, String password) {
        return passwords.accept(user, password)
                ? new Proven(user, "")
                : new Failed(user, WRONG_PASSWORD);
    }
}
