#!/usr/bin/python3
"""Writes customers.xlsx, .xls and .ods beside this file, each saved by LibreOffice.

Needs python3-openpyxl and libreoffice-calc.
"""

import datetime
import pathlib
import subprocess
import tempfile

import openpyxl

book = openpyxl.Workbook()
book.active.title = "Cover"
book.active.append(["Customers of the north"])
old = book.create_sheet("Old")
old.sheet_state = "hidden"
for row in [["Customer", "House", "Flat"], ["Nobody", 9, 901]]:
    old.append(row)
sheets: dict[str, list[list[object]]] = {
    "一期": [
        ["Ada & Co", 3, 401, "x" * 9000],
        ["李雷", None, 402, "热" * 9000],
        ['=CONCATENATE("B","en")', None, "=400+3"],
    ],
    "Two": [
        ["Eve", 1234, 4.1],
        ["Error", 11110059200991, "=NA()"],
        ["Date", 1234567812340104, datetime.date(2026, 4, 1)],
    ],
}
for name, rows in sheets.items():
    sheet = book.create_sheet(name)
    for row in [["Flats"], [], ["Customer", "House", "Flat", "Remark"], *rows, ["Total", None, 3]]:
        sheet.append(row)
    sheet.merge_cells("A1:D1")
first, second = book["一期"], book["Two"]
first.merge_cells("B4:B6")
first["A4"].comment = openpyxl.comments.Comment("a comment", "")
formats = [(first, "B4", '0"号楼"'), (second, "B4", "#,##0"), (second, "C4", "0.00"), (second, "B5", "0.00E+00")]
for sheet, cell, code in formats + [(first, f"C{row}", "0000") for row in (4, 5, 6)] + [(second, "C6", "yyyy-mm-dd")]:
    sheet[cell].number_format = code
with tempfile.TemporaryDirectory() as folder:
    book.save(f"{folder}/customers.xlsx")
    for ending in "xlsx", "xls", "ods":
        office = ["soffice", f"-env:UserInstallation=file://{folder}/profile", "--headless", "--convert-to", ending]
        subprocess.run([*office, "--outdir", pathlib.Path(__file__).parent, f"{folder}/customers.xlsx"], check=True)
