import type { UnitDiagnostics } from '@moult/service';

/** The causes that mongod's log shows. */
export const diagnostics: UnitDiagnostics = {
  unit: 'mongodb',
  ready: /"msg":"Waiting for connections"/,
  // The lines that follow every fatal error do not name it.
  error:
    /^\{"t":\{[^}]*\},"s":"[EF]"(?!.*(\*\*\*aborting after|Writing fatal message|"Fatal assertion","attr":\{"msgid":\d+,"file"))/,
  // The other attributes of a JSON line may hold documents.
  quote: (line) => {
    const fields = [...line.matchAll(/"(?:msg|error|error_str|errmsg|reason)":"((?:[^"\\]|\\.)*)/g)];
    return fields.length === 0 ? line : fields.map(([, text]) => text).join(': ');
  },
  signatures: [
    {
      pattern: /^Unrecognized option|^Error parsing |^BadValue: |Error during global initialization/,
      kind: 'bad-setting',
      message: 'mongod rejects its settings',
    },
    // "Under any compatibility version" is no evidence, because mongod also logs that for damaged files.
    {
      pattern:
        /UPGRADE PROBLEM|Wrong mongod version|too recent to start up|Version incompatibility detected|unsupported WiredTiger file version/,
      kind: 'wrong-version',
      message: 'this version of mongod cannot use the data',
    },
    {
      pattern:
        /"s":"[EF]".*(WT_TRY_SALVAGE|read checksum error|does not appear to be a WiredTiger file|DataCorruptionDetected)/,
      kind: 'damaged-data',
      message: 'its data is damaged',
    },
  ],
};
