// The files of tables that the cluster reads.
export const TABLE_FILES = ".csv,.txt,.tsv,.xlsx,.xlsm,.xlsb,.xls,.ods";

export const ENCODINGS = ["utf-8", "utf-16le", "gb18030", "big5", "windows-1252", "windows-1250", "windows-1251"];
